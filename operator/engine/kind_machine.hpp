#pragma once

#include "core/model/kind.hpp"
#include "core/model/unknown_field.hpp"
#include "core/observe/observed_view.hpp"
#include "kube/client/clock.hpp"
#include "kube/client/view_event.hpp"
#include "kube/values/error.hpp"
#include "kube/values/response.hpp"
#include "operator/history/recorder.hpp"
#include "operator/primitives/in_flight.hpp"
#include "operator/primitives/journal.hpp"
#include "operator/primitives/kind_settings.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace konductor::engine {

class Statistics;

/// The operator's work for one kind: its views of primitives and claims, the grant protocol (docs/grant-protocol.md),
/// TTLs, Pods, conditions and Events. It does no I/O: events and answers come in as values, and requests go out as
/// values. So the simulation runs the same object as the operator.
class KindMachine {
 public:
  KindMachine(core::KindDeclaration kind, KindSettings settings);
  ~KindMachine();
  KindMachine(KindMachine&&) noexcept;
  KindMachine& operator=(KindMachine&&) noexcept;

  void on_primitive(const kube::ViewEvent& event, kube::Now now);
  void on_claim(const kube::ViewEvent& event, kube::Now now);
  /// Takes the events of a watch of Pods that have not finished, with only their metadata. So `remove` means that a Pod
  /// has finished or was deleted.
  void on_pod(const kube::ViewEvent& event, kube::Now now);
  /// Takes the events of a watch of namespaces, with only their metadata. Until they were listed, claims that ask a
  /// primitive of another namespace are not denied, no label selector lets them in, and decisions see nothing of other
  /// namespaces.
  void on_namespace(const kube::ViewEvent& event, kube::Now now);
  /// Takes an event of the watch for `target`, which is one of watch_targets(). Returns false if the event gives work()
  /// nothing to do: an object has changed only in fields that no decision reads.
  bool on_observed(const core::WatchTarget& target, const kube::ViewEvent& event, kube::Now now);
  /// Takes the types that the API server serves, or the Error if it did not answer. Call this while seeks_types() is
  /// true.
  void on_types(const Result<core::ObservedView::Types>& types);
  /// Takes the kind's CRDs, which were asked for at `asked`. Call this before the first primitive or claim.
  void on_schemas(const core::KindSchemas& schemas, kube::MonoTime asked);
  /// Call this after each work(). If it returns true, read the CRDs again and pass them to on_schemas().
  bool begin_schema_read(kube::MonoTime now);
  /// Takes the answer to a request. If no answer came, it is an Error (unavailable, timeout), and the server may still
  /// have executed the request.
  void on_response(std::uint64_t id, const Result<kube::Response>& answer, kube::Now now);
  /// Says whether this process leads. Only the leader writes. A standby keeps its views and clocks up to date.
  void lead(bool leading, kube::Now now);

  /// Returns the requests to send now. Call it after each of the functions above, and at wake_at().
  std::vector<Outgoing> work(kube::Now now);
  /// Returns when work() will have something to do even if nothing happens until then.
  [[nodiscard]] std::optional<kube::MonoTime> wake_at() const;

  /// Returns the objects that decisions want to see besides claims. The caller runs one watch for each target, and
  /// passes its events to on_observed(). Read this again after each work().
  [[nodiscard]] const std::set<core::WatchTarget>& watch_targets() const;
  /// Returns true if a decision names a type that is unknown or not installed. The caller then asks for the types.
  [[nodiscard]] bool seeks_types() const;

  /// Returns true once all primitives, claims and Pods were listed.
  [[nodiscard]] bool synced() const;
  [[nodiscard]] const core::KindDeclaration& kind() const;

  using LogLine = KindLogLine;
  std::vector<LogLine> take_log();
  /// Returns the grants, ends and openings that this process has seen since the last call, also as a standby.
  std::vector<HistoryEntry> take_history();
  [[nodiscard]] bool has_objects() const;

  using Counters = KindCounters;
  [[nodiscard]] Counters counters() const;
  /// Returns the server's refusal if this process leads and lacks the right to write a status. Empty if it does not.
  [[nodiscard]] std::string missing_permission() const;
  /// Returns the primitives about which this leader cannot write: a role, a webhook or a policy keeps it from that.
  [[nodiscard]] std::set<kube::NamespacedName> unwritable(kube::MonoTime now) const;
  /// Returns the metrics of single objects.
  [[nodiscard]] const Statistics& statistics() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace konductor::engine
