#pragma once

#include "core/history/history_line.hpp"
#include "core/model/wait_verdict.hpp"
#include "kube/client/view_event.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

namespace konductor::engine {

/// A line of the history, without its place in a recording.
struct HistoryEntry {
  core::HistoryEvent event = core::HistoryEvent::unknown;
  kube::WallTime at{};
  std::string members;  // as core::append_fields() writes them
};

/// Finds the grants, ends and openings in the changes of a kind's claims and objects. It notes what the API server has
/// stored, whoever wrote it. What the first lists show is older than this process, and gives no entries.
class Recorder {
 public:
  /// `kind` must outlive this object. It does nothing unless it `is_on`.
  Recorder(const core::KindDeclaration& kind, bool is_on) : kind_(kind), is_on_(is_on) {}

  void on_primitive(const kube::ViewEvent& event, kube::WallTime now);
  /// Call this when the claim is new or has changed.
  void put(const core::Claim& claim, kube::WallTime now);
  /// Call this when the claim is known to be gone. Its end is noted by remove() or end_list(), because only the watch
  /// shows whether a grant was stored whose answer got lost.
  void lose(const std::string& uid, kube::WallTime now);
  /// Takes the last state of a deleted claim, as the watch shows it.
  void remove(const core::Claim& claim, kube::WallTime now);
  /// Call this after all claims of a list.
  void end_list();

  /// Returns the entries since the last call.
  [[nodiscard]] std::vector<HistoryEntry> take() { return std::exchange(entries_, {}); }

 private:
  enum class Stage { waits, holds, consumed, ended };
  struct Followed {
    Stage stage = Stage::waits;
    std::string members;  // of core::identity_line(); as text they need a third of the memory
    std::int64_t units = 0;
    kube::WallTime requested{};
    std::optional<kube::WallTime> granted;
    std::optional<kube::WallTime> lost;
    std::string asked_back;  // reason of its revocation
  };
  struct Awaited {
    core::WaitVerdict::Kind verdict = core::WaitVerdict::Kind::waiting;
    std::int64_t round = 0;  // the last one that was served
    bool is_listed = true;   // false: the list in progress has not shown it yet
  };

  void take_grant(Followed& known, const core::Claim& claim) const;
  void add(core::HistoryEvent event, const Followed& known, core::HistoryLine rest, kube::WallTime at);
  void end_deleted(const Followed& known, kube::WallTime at);
  void put_primitive(const nlohmann::json& object, kube::WallTime now);

  const core::KindDeclaration& kind_;
  const bool is_on_;
  bool has_claims_ = false;  // their first list is complete
  bool has_primitives_ = false;
  std::unordered_map<std::string, Followed> claims_;  // by UID
  std::map<std::string, Awaited> primitives_;         // by UID; empty if nobody can wait for the kind
  std::vector<HistoryEntry> entries_;
};

}  // namespace konductor::engine
