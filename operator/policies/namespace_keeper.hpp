#pragma once

#include "core/decision/claim_view.hpp"
#include "operator/primitives/entry.hpp"
#include "operator/primitives/journal.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace konductor::engine {

/// Units by namespace.
using UnitsByNamespace = std::map<std::string, std::int64_t>;

/// Returns the units that Pods of other namespaces hold: by the view of the claims, and by recorded grants that the
/// view does not show yet.
[[nodiscard]] UnitsByNamespace held_elsewhere(const core::ClaimView& claims, const kube::NamespacedName& primitive,
                                              const core::Ledger& ledger);

/// Returns the units that count as held although no claim holds them any more: those of the ledger that `held` lacks.
[[nodiscard]] UnitsByNamespace kept_units(const core::Ledger& ledger, const UnitsByNamespace& held);

/// Keeps the places of Pods whose namespace is being deleted. Kubernetes deletes the claims there at once, while the
/// Pods may still work. So if claims of another namespace have ended since the ledger was written, their places are
/// free only if that namespace still exists, or if none of its Pods is running.
class NamespaceKeeper {
 public:
  /// The caller's knowledge of the stored ledger.
  struct Stored {
    bool is_own = false;      // this process has written it
    bool is_covered = false;  // the view of the claims is as new as it asks
  };

  /// All of these must outlive this object.
  struct Uses {
    const core::ClaimView& claims;
    Outbox& outbox;
    BackOff back_off;
  };
  explicit NamespaceKeeper(const Uses& uses) : use_(uses) {}

  /// Brings `ledger.held_elsewhere` up to date. Returns false if the next decision should wait for an answer about a
  /// namespace. It waits for at most a second.
  bool account(Entry& entry, core::Ledger& ledger, Stored stored, kube::Now now);
  /// Takes the answer to a question about a namespace.
  void on_response(Entry& entry, const SentNamespaceQuestion& about, const Result<kube::Response>& answer,
                   kube::Now now);
  void forget(const kube::NamespacedName& primitive) { states_.forget(primitive); }

  /// Returns how many namespaces it remembers for this primitive.
  [[nodiscard]] std::size_t remembered(const Entry& entry) const { return states_[entry].by_namespace.size(); }
  /// Returns the condition for a primitive whose units stay in use because a question fails again and again.
  [[nodiscard]] std::optional<core::PlanCondition> why_unknown(const Entry& entry) const;

 private:
  /// The state of the places of another namespace's Pods.
  struct Check {
    std::int64_t units = 0;                      // so many count as held
    std::optional<std::int64_t> sent_with = {};  // units that claims held when the question in flight was sent
    std::uint64_t question = 0;                  // number of the last question; answers to earlier ones do not count
    bool is_deleted = false;                     // the namespace is being deleted, and Pods may still run there
    bool asks_pods = false;                      // the next question is whether they do
    kube::Retry retry = {};
    std::string trouble = {};  // why the API server does not answer; empty: it does, or it failed only a few times
  };

  /// These checks count as long as only this process grants. They belong to the ledger with this token and these units.
  struct State {
    std::int64_t last_token = 0;
    std::map<std::string, std::int64_t> recorded;
    std::map<std::string, Check> by_namespace;
    std::optional<kube::MonoTime> waits_since;  // since when the next decision has waited for answers
  };

  static void add_grants(Check& check, std::int64_t recorded);
  bool try_end_wait(Entry& entry, kube::Now now);
  bool ask(Entry& entry, const std::string& ns, std::int64_t held, kube::Now now);

  Uses use_;
  PerPrimitive<State> states_;
  std::uint64_t questions_ = 0;  // sent so far
};

}  // namespace konductor::engine
