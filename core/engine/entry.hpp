#pragma once

#include "claims/claim_notes.hpp"
#include "client/pacer.hpp"
#include "engine/announcer.hpp"
#include "engine/due_queue.hpp"
#include "engine/endless_changes.hpp"
#include "engine/outbox.hpp"
#include "model/primitive.hpp"
#include "model/primitive_status.hpp"
#include "observe/pending_needs.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

/// The operator's memory of a primitive between two rounds: caches, deadlines and requests in flight. A restart may
/// lose all of it without harm.
namespace konductor::runtime {

/// The state of the requests about a primitive.
struct PrimitiveRequests {
  bool recording = false;             // a write of the primitive's status is in flight
  bool reread = false;                // the last write failed or met a conflict, so the primitive must be read again
  bool asking = false;                // a GET of the primitive, or a list of its claims, is in flight
  std::optional<MonoTime> asked_at;   // when the last GET of the primitive was sent
  std::optional<MonoTime> absent_at;  // when a GET was sent that did not find the primitive
  Retry retry;
};

/// How new the operator's view of a primitive's claims is.
struct ViewAge {
  std::optional<Ledger> own;              // the ledger that this process committed last; the view has its grants
  std::uint64_t fresh_rv = 0;             // resourceVersion of the last consistent list of the claims
  std::optional<MonoTime> blocked_since;  // since when decisions have waited for a newer view
  bool lags = false;                      // the view lacks the claim of a pending grant
  WallTime listed_at{};                   // the last consistent list has all claims that came before this time
  std::string unlisted;                   // why the last list of the claims failed; empty: it did not
  std::set<std::string> listed;           // UIDs of the claims on the received pages of a list in progress
};

/// The operator's knowledge about the stored status of a primitive.
struct StatusWrites {
  std::optional<MonoTime> last;           // when the status was last written
  std::optional<MonoTime> unshown_since;  // since when a change waits to be written
  Pacer urgent{1, 5};                     // limits the writes that are only for urgent changes
  std::optional<MonoTime> quiet_until;    // the server stored nothing of the last status; the next one waits until then
  std::optional<RefusedStatus> refused;   // set while the server refuses the plugin's fields
  std::string forbidden;                  // the server's refusal while the operator lacks the right to write the status
  std::string not_stored;                 // UID of the primitive if the server does not store its ledger
  MonoTime store_again{};                 // when to try to store the ledger again
  Announcer::Published events;
  EndlessChanges endless;
};

/// Waiting claims that may have to be bound to the UID of their primitive (binding.hpp).
struct PendingBindings {
  std::set<std::string> claims;   // keys of these claims
  std::optional<MonoTime> since;  // since when decisions have waited for these claims
  std::uint64_t confirmed = 0;    // newest claim's resourceVersion when the last GET was sent that found this UID
};

/// The last GET of a primitive that does not serve claims of other namespaces. Only its answer allows to deny them: the
/// operator's view may lag.
struct AccessCheck {
  std::optional<MonoTime> asked_at;  // when the GET in flight was sent
  std::optional<MonoTime> known_at;  // when the last answered GET was sent
  std::vector<std::string> claims;   // keys of the claims that wait for the answer
  Retry retry;
};

/// The operator's knowledge about the places of another namespace's Pods (NamespaceKeeper).
struct NamespaceCheck {
  std::int64_t units = 0;                      // so many count as held
  std::optional<std::int64_t> sent_with = {};  // units that claims held when the question in flight was sent
  std::uint64_t question = 0;                  // number of the last question; answers to earlier ones do not count
  bool is_deleted = false;                     // the namespace is being deleted, and Pods may still run there
  bool asks_pods = false;                      // the next question is whether they do
  Retry retry = {};
  std::string trouble = {};  // why the API server does not answer; empty: it does, or it failed only a few times
};

/// These checks count as long as only this process grants. They belong to the ledger with this token and these units.
struct NamespaceChecks {
  std::int64_t last_token = 0;
  std::map<std::string, std::int64_t> recorded;
  std::map<std::string, NamespaceCheck> by_namespace;
  std::optional<MonoTime> waits_since;  // since when the next decision has waited for answers
};

/// The operator's memory of a primitive's decisions.
struct Decisions {
  /// Delays the next decision if this one looked at many claims, in proportion to their number. Otherwise n events on n
  /// claims would cost n² steps.
  void rest(std::size_t claims, MonoTime now);

  MonoTime rest_until{};  // no decision is made before this time
  MonoTime last_claim{};  // when one of the primitive's claims last changed
  PendingNeeds needs;
  std::size_t holding = 0;
  std::size_t waiting = 0;
};

struct Entry {
  explicit Entry(const kube::NamespacedName& of) : name(of), due(of) {}

  /// Gives the primitive a turn at `at`, unless it has one earlier.
  void wake_by(MonoTime at);
  /// Makes all claims of the primitive due, because something that concerns all of them has changed.
  void review();
  /// Gives the primitive a turn because its claims or the objects that it observes have changed.
  void on_news();
  /// Call this if there was no room for a request. The primitive has another turn when there is room for it, and at
  /// `at` unless that is max().
  void wait_for_room(Urgency urgency, MonoTime at);
  /// Arranges another turn if a request about a claim was not sent. For requests that the next decision asks for again.
  void postpone(KnownClaim& known, const Attempt& attempt);
  /// Arranges another look at the claim if a request about it was not sent. For requests that no decision asks for
  /// again.
  void defer(KnownClaim& known, const Attempt& attempt);

  kube::NamespacedName name;
  std::optional<Primitive> primitive;
  std::string gone_uid;             // UID of the last primitive of this name that was deleted
  bool dirty = true;                // the primitive has a turn in the next round
  std::optional<Urgency> deferred;  // of the most urgent request that found no room in the last turn
  std::optional<MonoTime> wake;
  DueQueue due;  // deadlines of the primitive's claims
  PrimitiveRequests requests;
  ViewAge view;
  StatusWrites status;
  PendingBindings bindings;
  AccessCheck access;
  NamespaceChecks elsewhere;
  std::set<std::string> unresolved;  // keys of claims whose participant may still be unknown
  std::set<std::string> unrecorded;  // keys of claims of other namespaces that wait for the record of this primitive
  Decisions decisions;
};

}  // namespace konductor::runtime
