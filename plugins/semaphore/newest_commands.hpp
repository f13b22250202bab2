#pragma once

#include "semaphore/work_age.hpp"

#include <konductor/json.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace konductor::semaphore {

/// The state of a Semaphore whose new work displaces older work: when the newest granted command of each key was
/// created. A command that has ended leaves no object behind, and older work may ask only after that end.
/// Workloads have entries of their own, which only commands must pass: `konductor jobs` orders workloads itself.
class NewestCommands {
 public:
  /// Each grant writes the whole state. Beyond this number, the key with the oldest grant is forgotten.
  static constexpr std::size_t most_keys = 250;

  /// Returns nothing if the state cannot be read.
  static std::optional<NewestCommands> parse(const plugin::JsonObject& state);
  void write(plugin::JsonWriter& state) const;

  /// Notes a grant. Returns whether the state has changed.
  bool note(std::string_view ns, std::string_view key, WorkAge work);
  /// Returns whether work of a later second than `work` was granted its key.
  [[nodiscard]] bool overtake(std::string_view ns, std::string_view key, WorkAge work) const;

 private:
  struct Command {
    std::int64_t digest = 0;   // of namespace and key
    std::int64_t created = 0;  // seconds since 1970
  };
  std::vector<Command> commands_;  // in the order of their grants
};

}  // namespace konductor::semaphore
