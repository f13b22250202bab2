#pragma once

#include "core/model/kind.hpp"
#include "core/model/primitive.hpp"
#include "kondctl/tables/colour.hpp"
#include "kondctl/why/graph/cause.hpp"

#include <memory>
#include <set>
#include <variant>

namespace konductor::kondctl {

inline constexpr const char* pod_type = "pod";
inline constexpr const char* deployment_type = "deployment";
inline constexpr const char* cronjob_type = "cronjob";
inline constexpr const char* holder_type = "holder";  // a process outside of Pods

/// A primitive that a workload will request later, and that has no capacity for it.
struct FullPrimitive {
  NodeId node = 0;
  std::int64_t missing_units = 0;
};

/// A worker is anything that can hold a primitive or wait for one: a workload such as a Job, a Pod, or a process.
struct WorkerNode {
  bool is_running = false;
  bool is_managed = false;        // `konductor jobs` starts it or releases its claims; for a Pod, `konductor pods`
  bool is_seen_working = false;   // one of its Pods runs, and nothing suggests that the Pod's work has ended
  bool is_stopping = false;       // it was suspended while it ran, and waits again only when its Pods are gone
  bool can_be_recreated = false;  // it has failed, and the user may delete it and create it again
  bool is_duplicate = false;      // a gated Pod that waits exactly as a sibling does; chains show only the sibling
  std::size_t duplicates = 0;     // how many Pods this one stands for in that way
  std::string symptom;            // why it may not be working, as "it has no Pod"; may be empty
  bool has_finished = false;      // it has succeeded or failed
  std::vector<FullPrimitive> also_full;
  std::optional<ObjectRef> log;      // the Pod or Job that has its log; absent if no container is known to have run
  std::optional<ObjectRef> cronjob;  // that has created it
  std::vector<Cause> remarks;        // about settings that may not do what the user expects
  std::optional<Fix> timeout_fix;    // what a pending timeout can do about a Job that does not start
  std::set<std::string> rules;       // because of which it, or one of its Pods, waits or holds
};

struct PrimitiveNode {
  const core::KindDeclaration* kind = nullptr;  // never null
  std::string shown_phase = {};                 // the phase with which Node::state begins; may be empty
  std::int64_t used = 0;                        // units in use
  std::optional<std::int64_t> capacity = {};    // in units; absent: no limit, or not known
  std::vector<LinkId> queue = {};               // the unmet WaitLinks that end here; those with a position come first
  bool is_paused = false;                       // see core::Pause
  std::size_t positions = 0;                    // how many of them have a position
  std::size_t waiting = 0;                      // waiting claims; more than `queue` has if some are hidden
  std::optional<NodeId> made_for = {};          // the workload from whose annotation Konductor created the primitive
  std::string failed_run = {};       // a sentence about a workload that requested it and failed; may be empty
  std::optional<Cause> remark = {};  // about a Pod that never finishes, and claims the primitive because of a label
  /// A copy for dry runs of the plugin. Null unless claims wait, and the user may list all claims.
  std::shared_ptr<const core::Primitive> stored = {};
};

/// An object that a primitive depends on, and whose type kondctl does not read.
struct UnreadNode {};

struct Node {
  enum class Presence { exists, missing, hidden, unknown };  // hidden: the user may not list it
  std::variant<WorkerNode, PrimitiveNode, UnreadNode> role;
  ObjectRef ref;
  std::string id;  // stays the same when the graph is built again
  Presence presence = Presence::unknown;
  std::string state = {};  // for display: "is running", "2 of 2 in use"
  Colour tone = Colour::none;
  std::optional<Cause> cause = {};
  std::optional<kube::WallTime> since = {};  // when the node, or a child of it, began to wait
  bool is_done = false;                      // a worker has succeeded, or a primitive has opened
  bool is_deadlocked = false;
  std::vector<LinkId> links = {};  // outgoing

  template <class Role>
  [[nodiscard]] bool is() const {
    return std::holds_alternative<Role>(role);
  }
  template <class Role>
  [[nodiscard]] const Role& as() const {
    return std::get<Role>(role);
  }
  template <class Role>
  [[nodiscard]] Role& as() {
    return std::get<Role>(role);
  }

  // These are valid for every role. They return null, an empty queue or false if the node has another role.
  [[nodiscard]] const core::KindDeclaration* kind() const {
    return is<PrimitiveNode>() ? as<PrimitiveNode>().kind : nullptr;
  }
  [[nodiscard]] const std::vector<LinkId>& queue() const;
  [[nodiscard]] bool is_running() const { return is<WorkerNode>() && as<WorkerNode>().is_running; }
  [[nodiscard]] bool is_stopping() const { return is<WorkerNode>() && as<WorkerNode>().is_stopping; }
  [[nodiscard]] bool is_duplicate() const { return is<WorkerNode>() && as<WorkerNode>().is_duplicate; }
  [[nodiscard]] bool is_managed() const { return is<WorkerNode>() && as<WorkerNode>().is_managed; }
  [[nodiscard]] bool is_managed_workload() const { return is_managed() && ref.type != pod_type; }

  /// Returns `ref` for kubectl: a primitive gets PLURAL.GROUP, because its short name may mean another type there.
  [[nodiscard]] ObjectRef resource() const;
};

}  // namespace konductor::kondctl
