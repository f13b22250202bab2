#pragma once

#include "core/decision/claim_view.hpp"
#include "operator/primitives/entry.hpp"
#include "operator/primitives/journal.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace konductor::engine {

using UnitsByNamespace = std::map<std::string, std::int64_t>;

/// Returns the units that Pods outside of the primitive's namespace hold: by their claims, or by grants that are so far
/// only in the ledger.
[[nodiscard]] UnitsByNamespace held_elsewhere(const core::ClaimView& claims, const kube::NamespacedName& primitive,
                                              const core::Ledger& ledger);

/// Returns the units of `ledger.held_elsewhere` that `held` lacks. They count as held although their claims are gone.
[[nodiscard]] UnitsByNamespace units_without_claim(const core::Ledger& ledger, const UnitsByNamespace& held);

/// Keeps units in use while their holder's namespace is terminating: Kubernetes deletes its claims at once, but its
/// Pods may still run. `ledger.held_elsewhere` remembers the units of each other namespace. If its claims hold fewer,
/// the rest is freed only after a lookup shows that the namespace is not terminating, or that none of its Pods runs.
class TerminatingNamespaces {
 public:
  /// The caller's knowledge of the stored ledger.
  struct Stored {
    bool is_own = false;      // this process has written it
    bool is_covered = false;  // the cache of claims is new enough to show all its grants
  };

  struct Uses {  // collaborators, which must outlive this object
    const core::ClaimView& claims;
    Outbox& outbox;
    BackOff back_off;
  };
  explicit TerminatingNamespaces(const Uses& uses) : use_(uses) {}

  /// Updates `ledger.held_elsewhere`. Returns false if the next decision should wait for a lookup, for at most 1 s.
  bool account(Entry& entry, core::Ledger& ledger, Stored stored, kube::Now now);
  void on_response(Entry& entry, const SentNamespaceLookup& sent, const Result<kube::Response>& response,
                   kube::Now now);
  void forget(const kube::NamespacedName& primitive) { states_.forget(primitive); }

  /// Returns how many namespaces it remembers for this primitive.
  [[nodiscard]] std::size_t remembered(const Entry& entry) const { return states_[entry].by_namespace.size(); }
  /// Returns the condition Ready=False if units stay in use because a lookup keeps failing.
  [[nodiscard]] std::optional<core::PlanCondition> find_lookup_problem(const Entry& entry) const;

 private:
  /// The units of one other namespace, and the state of its lookups.
  struct Check {
    std::int64_t units = 0;                           // units that count as held
    std::optional<std::int64_t> held_at_lookup = {};  // set while a lookup is in flight: units that claims held then
    std::uint64_t lookup = 0;                         // number of the last lookup; earlier responses are ignored
    bool is_terminating = false;                      // Pods may still run in the namespace
    bool lists_pods = false;                          // the next lookup lists running Pods instead of the namespace
    kube::Retry retry = {};
    std::optional<std::string> error = {};  // why lookups keep failing; absent after only a few failures
  };

  /// The checks of one primitive, and the ledger that they match. A grant by another process invalidates them.
  struct State {
    std::int64_t last_token = 0;  // Ledger::last_token at the last account()
    UnitsByNamespace recorded;    // Ledger::held_elsewhere at the last account()
    std::map<std::string, Check> by_namespace;
    std::optional<kube::MonoTime> waits_since;  // since when the next decision has waited for lookups
  };

  static void add_grants(Check& check, std::int64_t recorded);
  bool try_end_wait(Entry& entry, kube::Now now);
  bool look_up(Entry& entry, const std::string& ns, std::int64_t held, kube::Now now);

  Uses use_;
  PerPrimitive<State> states_;
  std::uint64_t lookups_ = 0;
};

}  // namespace konductor::engine
