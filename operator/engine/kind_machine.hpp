#pragma once

#include "core/model/kind.hpp"
#include "core/model/unknown_field.hpp"
#include "core/observe/observed_view.hpp"
#include "kube/client/clock.hpp"
#include "kube/client/view_event.hpp"
#include "kube/values/error.hpp"
#include "kube/values/response.hpp"
#include "operator/history/history_recorder.hpp"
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

/// The controller of one kind. It has the views (caches) of primitives and claims, and handles the grant protocol
/// (docs/internals/grant-protocol.md), TTLs, Pods, conditions and Events. It does no I/O: watch events and responses
/// come in as values, and requests go out as values. So the simulation runs the same object as the operator.
class KindMachine {
 public:
  KindMachine(core::KindDeclaration kind, KindSettings settings);
  ~KindMachine();
  KindMachine(KindMachine&&) noexcept;
  KindMachine& operator=(KindMachine&&) noexcept;

  void on_primitive(const kube::ViewEvent& event, kube::Now now);
  void on_claim(const kube::ViewEvent& event, kube::Now now);
  /// Takes the events of a metadata watch of unfinished Pods. So `remove` means that a Pod has finished or was deleted.
  void on_pod(const kube::ViewEvent& event, kube::Now now);
  /// Takes the events of a metadata watch of namespaces. Before their first list, claims across namespaces are not
  /// denied, no label selector admits such claims, and decisions see no objects of other namespaces.
  void on_namespace(const kube::ViewEvent& event, kube::Now now);
  /// Takes an event of the watch for `target`, one of watch_targets(). Returns false if work() has nothing to do.
  bool on_observed(const core::WatchTarget& target, const kube::ViewEvent& event, kube::Now now);
  /// Takes the result of API discovery. Call this while seeks_types() is true.
  void on_types(const Result<core::ObservedView::Types>& types);
  /// Takes the kind's CRDs and the time of their GET. Call this before the first primitive or claim.
  void on_schemas(const core::KindSchemas& schemas, kube::MonoTime requested_at);
  /// Call this after each work(). If it returns true, read the CRDs again and pass them to on_schemas().
  bool begin_schema_read(kube::MonoTime now);
  /// Takes the response to a request of work(). Without a response it is an Error (unavailable, timeout), and the
  /// server may still have executed the request.
  void on_response(std::uint64_t id, const Result<kube::Response>& response, kube::Now now);
  /// Call this every second, because wake_at() cannot foresee a jump of the API server's clock. Returns false if work()
  /// has nothing to do.
  bool on_time(kube::Now now);
  /// Sets whether this process is the leader. Only the leader writes. A standby keeps its views and timers up to date.
  void lead(bool leading, kube::Now now);

  /// Runs one round of reconciles, and returns its requests. Call it after each function above, and at wake_at().
  std::vector<Outgoing> work(kube::Now now);
  /// Returns when work() will have something to do even if nothing happens until then.
  [[nodiscard]] std::optional<kube::MonoTime> wake_at() const;

  /// Returns the watches for the objects that decisions depend on. The caller runs one watch for each target, and
  /// passes its events to on_observed(). Read this again after each work().
  [[nodiscard]] const std::set<core::WatchTarget>& watch_targets() const;
  /// Returns true if a decision names a type that is unknown or not installed. The caller then runs API discovery.
  [[nodiscard]] bool seeks_types() const;

  /// Returns true once all primitives, claims and Pods were listed.
  [[nodiscard]] bool synced() const;
  [[nodiscard]] const core::KindDeclaration& kind() const;

  using LogLine = KindLogLine;
  std::vector<LogLine> take_log();
  /// Returns the entries for `kondctl history` that this process has seen since the last call, also as a standby.
  std::vector<HistoryEntry> take_history();
  [[nodiscard]] bool has_objects() const;

  using Counters = KindCounters;
  [[nodiscard]] Counters counters() const;
  /// Returns the server's message if this process is the leader and RBAC forbids a status write.
  [[nodiscard]] std::optional<std::string> find_missing_permission() const;
  /// Returns the primitives for which the leader's writes keep failing, for example because of RBAC or a webhook.
  [[nodiscard]] std::set<kube::NamespacedName> unwritable(kube::MonoTime now) const;
  [[nodiscard]] const Statistics& statistics() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace konductor::engine
