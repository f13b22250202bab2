#pragma once

#include "base/error.hpp"
#include "client/clock.hpp"
#include "client/view_event.hpp"
#include "kube/request.hpp"
#include "kube/response.hpp"
#include "model/claim_lifetime.hpp"
#include "model/kind.hpp"
#include "observe/observed_view.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace konductor::runtime {

class Statistics;

struct KindSettings {
  std::string component = "konductor";  // source of the Events
  std::string identity;                 // name of this replica
  std::uint32_t batch = 128;            // most pending grants; below 1000, as each resourceVersion has 1000 tokens
  // Most requests in flight for this kind. More would not finish the work earlier, and other clients would wait longer
  // for the API server.
  std::uint32_t parallel = 16;
  std::uint32_t max_claims = 20000;      // most waiting claims that a primitive serves; a condition says if more wait
  std::uint32_t first_claims = 64;       // kinds with `sees_first` see so many waiting claims at first
  std::uint32_t watches = 1000;          // most watches of objects that decisions want to see
  std::string rule_place;                // end of the message about a missing RBAC rule: where to add it
  std::uint32_t metrics_objects = 1000;  // most objects with metrics of their own
  // The types whose objects say in spec.allowedNamespaces which other namespaces may see them. No decision sees
  // anything else in another namespace.
  std::vector<kube::Resource> shared_types;
  std::vector<std::string> cluster_types;  // the cluster-scoped types that decisions may see, as people name them
  Duration default_ttl = default_claim_ttl;
  Duration keep_terminal = std::chrono::minutes{10};          // an ended claim is deleted after this time
  Duration status_interval = std::chrono::milliseconds{300};  // pause between status writes that are not urgent
  Duration retry_first = std::chrono::milliseconds{50};       // first pause after a failed request
  Duration retry_most = std::chrono::seconds{5};
  Duration withhold_grants{0};  // no grants for so long after a start; for an etcd that was restored from a backup
};

/// A request that the caller has to send. The caller passes the answer to on_answer() with the same id.
struct Outgoing {
  std::uint64_t id = 0;
  kube::Request request;
};

/// The operator's work for one kind: its views of primitives and claims, the grant protocol (docs/grant-protocol.md),
/// TTLs, Pods, conditions and Events. It does no I/O: events and answers come in as values, and requests go out as
/// values. So the simulation runs the same object as the operator.
class KindMachine {
 public:
  KindMachine(KindDeclaration kind, KindSettings settings);
  ~KindMachine();
  KindMachine(KindMachine&&) noexcept;
  KindMachine& operator=(KindMachine&&) noexcept;

  void on_primitive(const ViewEvent& event, Now now);
  void on_claim(const ViewEvent& event, Now now);
  /// Takes the events of a watch of Pods that have not finished, with only their metadata. So `remove` means that a Pod
  /// has finished or was deleted.
  void on_pod(const ViewEvent& event, Now now);
  /// Takes the events of a watch of namespaces, with only their metadata. Until they were listed, claims that ask a
  /// primitive of another namespace are not denied, no label selector lets them in, and decisions see nothing of other
  /// namespaces.
  void on_namespace(const ViewEvent& event, Now now);
  /// Takes an event of the watch for `target`, which is one of watch_targets(). Returns false if the event gives work()
  /// nothing to do: an object has changed only in fields that no decision reads.
  bool on_observed(const WatchTarget& target, const ViewEvent& event, Now now);
  /// Takes the types that the API server serves, or the Error if it did not answer. Call this while seeks_types() is
  /// true.
  void on_types(const Result<ObservedView::Types>& types);
  /// Takes the answer to a request. If no answer came, it is an Error (unavailable, timeout), and the server may still
  /// have executed the request.
  void on_answer(std::uint64_t id, const Result<kube::Response>& answer, Now now);
  /// Says whether this process leads. Only the leader writes. A standby keeps its views and clocks up to date.
  void lead(bool leading, Now now);

  /// Returns the requests to send now. Call it after each of the functions above, and at wake_at().
  std::vector<Outgoing> work(Now now);
  /// Returns when work() will have something to do even if nothing happens until then.
  [[nodiscard]] std::optional<MonoTime> wake_at() const;

  /// Returns the objects that decisions want to see besides claims. The caller runs one watch for each target, and
  /// passes its events to on_observed(). Read this again after each work().
  [[nodiscard]] const std::set<WatchTarget>& watch_targets() const;
  /// Returns true if a decision names a type that is unknown or not installed. The caller then asks for the types.
  [[nodiscard]] bool seeks_types() const;

  /// Returns true once all primitives, claims and Pods were listed.
  [[nodiscard]] bool synced() const;
  [[nodiscard]] const KindDeclaration& kind() const;

  /// A line for the log. The machine makes the lines itself, so that tests can see them.
  struct LogLine {
    enum class Level { debug, info, warning, error } level = Level::info;
    std::string text;
  };
  std::vector<LogLine> take_log();

  struct Counters {
    std::uint64_t decisions = 0, records = 0, grants = 0, denials = 0, expiries = 0, conflicts = 0, failed_writes = 0;
    std::uint64_t failed_events = 0, throttled = 0;
    std::uint64_t claims = 0, primitives = 0, in_flight = 0;
    std::uint64_t holding = 0, waiting = 0, unwritable_namespaces = 0;  // 0 if another replica leads
    std::uint64_t unattended = 0;  // claims whose controller is silent; 0 if another replica leads
    bool quarantined = false, withholds_grants = false;
  };
  [[nodiscard]] Counters counters() const;
  /// Returns the server's refusal if this process leads and lacks the right to write a status. Empty if it does not.
  [[nodiscard]] std::string missing_right() const;
  /// Returns the metrics of single objects.
  [[nodiscard]] const Statistics& statistics() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace konductor::runtime
