#pragma once

#include "core/history/history_line.hpp"
#include "core/model/wait_verdict.hpp"
#include "core/model/work_result.hpp"
#include "kube/client/view_event.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

namespace konductor::engine {

/// An event for `kondctl history`, before HistoryLog numbers and logs it.
struct HistoryEntry {
  core::HistoryEvent event = core::HistoryEvent::unknown;
  kube::WallTime at{};
  std::string fields;  // as core::append_fields() writes them
};

/// Derives history entries from watch events: a claim is granted or ends, a primitive opens, closes or fails. It
/// records what is stored, whoever wrote it. The initial lists give no entries: they predate this process.
class HistoryRecorder {
 public:
  /// `kind` must outlive this object. The recorder does nothing unless `enabled` is true.
  HistoryRecorder(const core::KindDeclaration& kind, bool enabled) : kind_(kind), enabled_(enabled) {}

  void on_primitive(const kube::ViewEvent& event, kube::WallTime now);
  /// Call this when the claim is new or has changed.
  void put(const core::Claim& claim, kube::WallTime now);
  /// Call this when the claim is known to be gone. Its entry follows in remove() or end_list(), because only the watch
  /// shows whether a grant was stored whose response was lost.
  void mark_gone(const std::string& uid, kube::WallTime now);
  /// Takes the last state of a deleted claim, as the watch shows it.
  void remove(const core::Claim& claim, kube::WallTime now, core::WorkResult result = core::WorkResult::unknown);
  /// Delays the entry for the end of a holder until set_result() or the claim's deletion.
  void await_result(const std::string& uid);
  void set_result(const std::string& uid, core::WorkResult result);
  /// Call this after all claims of a list.
  void end_list();

  /// Returns the entries since the last call.
  [[nodiscard]] std::vector<HistoryEntry> take() { return std::exchange(entries_, {}); }

 private:
  enum class Stage { waits, holds, consumed, ended };  // `consumed`: a one-time grant, which holds nothing
  struct End {
    core::Phase phase = core::Phase::expired;
    std::string reason;
    kube::WallTime at{};
  };
  struct TrackedClaim {
    Stage stage = Stage::waits;
    std::string fields;  // core::identity_line() as text, which needs a third of the memory
    std::int64_t units = 0;
    kube::WallTime requested{};
    std::optional<kube::WallTime> granted;
    std::optional<kube::WallTime> gone_at;
    std::string revocation_reason;
    core::WorkResult result = core::WorkResult::unknown;
    bool awaits_result = false;
    std::unique_ptr<End> end;  // an end that has no entry yet
  };
  struct TrackedPrimitive {
    core::WaitVerdict::Kind verdict = core::WaitVerdict::Kind::waiting;
    std::int64_t round = 0;  // for a primitive that opens once per round: the last one that opened; else 0
    bool is_listed = true;   // false: the list in progress has not shown it yet
  };

  void read_grant(TrackedClaim& known, const core::Claim& claim) const;
  void add(core::HistoryEvent event, const TrackedClaim& known, core::HistoryLine line, kube::WallTime at);
  void add_end(TrackedClaim& known);
  void end_deleted(TrackedClaim& known, kube::WallTime at);
  void put_primitive(const nlohmann::json& object, kube::WallTime now);

  const core::KindDeclaration& kind_;
  const bool enabled_;
  bool claims_listed_ = false;  // the initial list is complete
  bool primitives_listed_ = false;
  std::unordered_map<std::string, TrackedClaim> claims_;  // by UID
  std::map<std::string, TrackedPrimitive> primitives_;    // by UID; empty for kinds that never open
  std::vector<HistoryEntry> entries_;
};

}  // namespace konductor::engine
