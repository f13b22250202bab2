#pragma once

#include "jobs/workloads/pod_start.hpp"
#include "kondctl/commands/options.hpp"
#include "kondctl/why/graph/facts.hpp"
#include "kondctl/why/graph/pod_labels.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl {

/// A container whose command is a kondctl that may wait. It still runs, or has failed and will be restarted.
struct RunningClient {
  std::string container;
  std::optional<kube::WallTime> since;
  const core::KindDeclaration* kind = nullptr;
  kube::NamespacedName primitive;                    // no name: its flags list what it waits for
  std::int64_t round = 0;                            // of a primitive that opens repeatedly; 0: none is named
  std::vector<core::DependencyStatus> dependencies;  // what those flags name
  /// The primitives of kinds that close, among `primitive` and those of --with.
  std::vector<std::pair<const core::KindDeclaration*, kube::NamespacedName>> closing;
  bool operator==(const RunningClient&) const = default;
};

/// A primitive that a container requests with kondctl, whatever the container's state is.
struct RequestedPrimitive {
  const core::KindDeclaration* kind = nullptr;
  kube::NamespacedName name;
  std::optional<kube::WallTime> refused_at;  // set if the container's last exit code says that it got no grant
  int exit_code = 0;                         // only with `refused_at`
  bool is_repeated = false;                  // the container had been restarted before that exit
  bool operator==(const RequestedPrimitive&) const = default;
};

/// A Pod whose scheduling gates `konductor pods` has removed.
struct OpenedPod {
  kube::WallTime since{};          // when it removed them
  bool holds_until_ready = false;  // it releases its claims when it is ready, except those that rules impose
  bool has_ready_timeout = false;
  bool is_ready = false;
  std::ptrdiff_t claims_to_hold = 0;  // how many claims it was started with and must keep until it ends
  bool may_release_early = false;     // its author or one of its rules lets it release claims when it is ready
  bool operator==(const OpenedPod&) const = default;
};

struct PodFacts {
  std::string uid;
  std::optional<std::string> phase;  // absent: only its metadata was read
  std::optional<Incarnation> owner;
  std::vector<std::string> orphan_of;  // creators_of() the Pod, if it has no owner
  std::string priority_class;
  bool is_terminating = false;
  std::vector<RunningClient> clients;
  std::vector<RequestedPrimitive> requests;
  std::optional<Cause> script;      // an init container runs a script that starts kondctl
  std::optional<Cause> problem;     // its message lacks the Pod's name: "cannot be scheduled: ..."
  bool kondctl_has_failed = false;  // `problem` is the exit of a kondctl container
  bool runs_container = false;
  bool is_unready = false;           // false also if only its metadata was read
  bool may_wait_in_kondctl = false;  // it is unready, and the command of a container names kondctl
  std::optional<kube::WallTime> created;
  std::optional<jobs::PendingCause> pending;  // set until a container has started, unless the Pod terminates
  bool has_skipped_rule = false;
  bool has_waiting_note = false;              // Konductor removes this annotation together with the scheduling gates
  std::optional<PodLabel> gate_label;         // the label that an admission policy turns into a scheduling gate
  std::vector<std::string> ended_containers;  // those that will not restart; without init containers
  std::vector<std::string> other_containers;  // the rest; empty if `ended_containers` is
  std::optional<kube::WallTime> work_ended;   // when the last of `ended_containers` ended
  /// Null unless the Pod has a scheduling gate of Konductor, or a misspelled one. Compared by address.
  std::shared_ptr<const WorkloadFacts> gated;
  std::optional<OpenedPod> opened;
  std::vector<PodLabel> labels;  // empty if it is gated, terminates, has ended, or may run kondctl
  bool operator==(const PodFacts&) const = default;

  [[nodiscard]] bool is_of_deployment() const { return owner && owner->ref.type == deployment_type; }
  [[nodiscard]] bool is_replica() const;  // a replica is a Pod that its controller, such as a Deployment, keeps running
  [[nodiscard]] bool has_ended() const { return phase == "Succeeded" || phase == "Failed"; }
};

/// Parses Pods. It caches parsed command lines, because many Pods have the same one, and parsing it is slow.
class PodReader {
 public:
  explicit PodReader(const Catalogue& catalogue) : catalogue_(catalogue) {}
  [[nodiscard]] PodFacts read(const nlohmann::json& pod);

 private:
  void read_container(const nlohmann::json& pod, const nlohmann::json& container, const nlohmann::json& status,
                      PodFacts& facts);
  const std::optional<Invocation>& invocation_of(const std::vector<std::string>& args);

  Catalogue catalogue_;
  std::map<std::vector<std::string>, std::optional<Invocation>> invocations_;
};

}  // namespace konductor::kondctl
