#pragma once

#include "operator/primitives/entry.hpp"
#include "operator/primitives/outbox.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>

namespace konductor::engine {

/// Finds the primitives that may have a turn, so that a round costs nothing for all others. If primitives wait for room
/// in the Outbox, their namespaces take turns. Within a namespace the one that has waited longest is next.
class TurnQueue {
 public:
  /// Call this whenever the entry may change outside of its visit. It must live until forget().
  void touch(Entry& entry);
  void forget(Entry& entry);
  /// Calls Entry::on_newer_view() for the entries that may wait for it.
  void on_newer_view();

  /// Visits the entries for which there is room now. Then visits those that were touched or have a deadline, by name.
  void run_round(const Outbox& outbox, kube::MonoTime now, const std::function<void(Entry&)>& visit);
  /// Returns the earliest turn or stall deadline of all entries. max(): there is none.
  [[nodiscard]] kube::MonoTime next_deadline() const;

 private:
  struct ByName {
    bool operator()(const Entry* left, const Entry* right) const { return left->name < right->name; }
  };
  using Entries = std::set<Entry*, ByName>;
  using Deadlines = std::multimap<kube::MonoTime, Entry*>;
  /// The entries of one namespace that wait for room, by urgency and ticket. Tickets grow.
  using Waiting = std::map<std::pair<Urgency, std::uint64_t>, Entry*>;
  /// Says where an entry is filed.
  struct Position {
    std::optional<Deadlines::iterator> deadline;
    std::optional<Waiting::key_type> waiting;
  };

  void file(Entry& entry);
  void drop_deadline(Position& position);
  void stop_waiting(const Entry& entry, Position& position);
  Entry* take_waiting(const Outbox& outbox, std::uint64_t last_ticket);

  std::unordered_map<const Entry*, Position> positions_;
  Entries touched_;
  Deadlines deadlines_;  // of the entries that are not touched
  Entries awaiting_view_;
  std::map<std::string, Waiting> waiting_;
  std::string last_namespace_;  // that got room
  std::uint64_t last_ticket_ = 0;
};

}  // namespace konductor::engine
