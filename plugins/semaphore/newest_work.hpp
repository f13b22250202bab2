#pragma once

#include "semaphore/work_age.hpp"

#include <konductor/json.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace konductor::semaphore {

/// The stored state for whenBusy: KeepNewest and Replace. Work is a kondctl command, or a workload such as a Job.
/// A finished command leaves no object, and older work may arrive after it. So this remembers when the newest granted
/// work of each key was created. A command's entry supersedes any older work. A workload's entry supersedes only
/// commands, because `konductor jobs` orders workloads itself.
class NewestWork {
 public:
  /// Each grant writes the whole state. Beyond this number, the key with the oldest grant is forgotten.
  static constexpr std::size_t max_keys = 250;

  /// Returns nothing if the state cannot be read.
  static std::optional<NewestWork> parse(const plugin::JsonObject& state);
  void write(plugin::JsonWriter& state) const;

  /// Records a grant. Returns whether the state has changed.
  bool note(std::string_view ns, std::string_view key, WorkAge work);
  /// Returns whether the key was granted to work from a later second than `work`.
  [[nodiscard]] bool has_newer_work(std::string_view ns, std::string_view key, WorkAge work) const;

 private:
  struct GrantedWork {
    std::int64_t digest = 0;   // of namespace and key
    std::int64_t created = 0;  // seconds since 1970
  };
  std::vector<GrantedWork> entries_;  // in the order of their grants
};

}  // namespace konductor::semaphore
