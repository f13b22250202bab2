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

/// The work queue of a kind. A round visits only the entries that may need a reconcile. If entries wait for a slot in
/// the Outbox, their namespaces are served round-robin. Within a namespace, the entry that has waited longest is next.
class ReconcileQueue {
 public:
  /// Makes the next round visit the entry. Call it for each change outside a visit. The entry must live until forget().
  void touch(Entry& entry);
  void forget(Entry& entry);
  /// Calls Entry::on_newer_view() for the entries that may wait for it.
  void on_newer_view();

  /// Visits the waiting entries that now have a slot. Then visits the entries that are touched or due, by name.
  void run_round(const Outbox& outbox, kube::MonoTime now, const std::function<void(Entry&)>& visit);
  /// Returns the earliest reconcile or stall deadline of all entries. max(): there is none.
  [[nodiscard]] kube::MonoTime next_deadline() const;

 private:
  struct ByName {
    bool operator()(const Entry* lhs, const Entry* rhs) const { return lhs->name < rhs->name; }
  };
  using Entries = std::set<Entry*, ByName>;
  using Deadlines = std::multimap<kube::MonoTime, Entry*>;
  /// The entries of one namespace that wait for a slot, by priority and ticket. A lower ticket has waited longer.
  using Waiting = std::map<std::pair<Priority, std::uint64_t>, Entry*>;
  /// Where an entry is in `deadlines_` and in `waiting_`.
  struct Position {
    std::optional<Deadlines::iterator> deadline;
    std::optional<Waiting::key_type> waiting;
  };

  void reindex(Entry& entry);
  void drop_deadline(Position& position);
  void stop_waiting(const Entry& entry, Position& position);
  Entry* take_waiting(const Outbox& outbox, std::uint64_t last_ticket);

  std::unordered_map<const Entry*, Position> positions_;
  Entries touched_;      // the entries whose schedule may have changed
  Deadlines deadlines_;  // of the entries that are not touched
  Entries awaiting_view_;
  std::map<std::string, Waiting> waiting_;  // by namespace
  std::string last_namespace_;              // the namespace that got the last slot
  std::uint64_t last_ticket_ = 0;
};

}  // namespace konductor::engine
