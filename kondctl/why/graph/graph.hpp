#pragma once

#include "core/model/claim.hpp"
#include "core/model/kind.hpp"
#include "core/model/primitive.hpp"
#include "kondctl/tables/colour.hpp"
#include "kondctl/why/graph/cause.hpp"
#include "kondctl/why/graph/leadership.hpp"
#include "kondctl/why/graph/wording.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/time.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

/// Who holds what, and who waits for whom. Texts for people in it are safe for a terminal; ObjectRef and ids are not.
namespace konductor::kondctl {

using LinkId = std::size_t;

inline constexpr const char* pod_type = "pod";
inline constexpr const char* deployment_type = "deployment";
inline constexpr const char* holder_type = "holder";  // a process outside of Pods

/// Returns "job/load", or "job/NAMESPACE/load" outside of the namespace `home`. `why` takes that.
[[nodiscard]] std::string label_in(const std::string& home, const ObjectRef& ref);

/// Returns the id of the first node of this name.
[[nodiscard]] std::string id_of(const ObjectRef& ref);

/// The subject of a question: a node, or only one claim of it.
struct Subject {
  NodeId node = 0;
  std::optional<LinkId> claim = {};
};

/// A cause, and the nodes that it is about.
struct Finding {
  Cause cause;
  std::vector<NodeId> nodes;
};

/// `from` cannot go on, or cannot end, before `to` does.
struct Link {
  enum class Kind {
    waits,    // a worker for a primitive
    held_by,  // a primitive by a worker
    needs,    // a primitive another object
    runs      // a worker a part of itself: a Job its Pod, or `run` a kondctl in its command
  };
  Kind kind = Kind::waits;
  NodeId from = 0;
  NodeId to = 0;
  bool is_met = false;  // it is history, and only drawn
  std::optional<kube::WallTime> since = {};
  kube::NamespacedName claim = {};  // no name: there is no claim
  std::int64_t units = 1;
  std::size_t place = 0;  // in the queue, from 1; 0: it has none, or it is not known
  std::string message = {};
  bool is_plain = false;  // the message only says that it is not its turn
  std::string key = {};   // the claim's identity_field with its value: "key eu"; empty: it has none
  std::optional<Cause> cause = {};
  bool may_end = false;             // it can end although `to` is stuck, for example if a Job gives a claim back
  bool is_inside = false;           // it waits under a claim on the same primitive
  bool is_of_gate = false;          // `konductor pods` has made its claim
  bool is_of_replica = false;       // such a claim is held until a controller such as a Deployment ends the Pod
  std::vector<LinkId> behind = {};  // the claims that its kind says it waits behind; empty: all holders
  bool is_behind_nobody = false;    // its kind says that no claim is in its way
  std::optional<kube::WallTime> until = {};        // when time alone will serve it
  std::shared_ptr<const core::Claim> stored = {};  // null unless its primitive has Node::stored
};

struct Node {
  enum class Role {
    primitive,
    worker,  // a workload, a Pod or a process
    other    // an object that a primitive needs, and that kondctl does not read
  };
  enum class Presence { exists, missing, hidden, unknown };
  Role role = Role::worker;
  std::string id;  // the same in the next graph
  ObjectRef ref;
  Presence presence = Presence::unknown;
  std::string state;  // "is running", "2 of 2 in use"
  Colour tone = Colour::none;
  std::optional<Cause> cause;
  bool is_done = false;  // a worker has succeeded, or a primitive has opened
  bool is_deadlocked = false;
  std::vector<LinkId> links;  // that start here
  std::string doubt;          // a sign that its work does not go on: "it has no Pod"; empty: kondctl sees none

  // Only workers.
  std::optional<kube::WallTime> since;  // when it began to wait
  bool is_running = false;
  bool needs_controller = false;    // `konductor jobs` starts it, or frees its claims; for a Pod, `konductor pods`
  std::size_t repeats = 0;          // gated Pods of the same owner that wait as this one does
  bool is_repeat = false;           // it is one of those, so chains leave it out
  bool is_seen_working = false;     // a Pod of it runs, and shows no sign that its work has ended
  bool can_be_repeated = false;     // it has failed, and people may delete it and create it again
  std::optional<NodeId> full_need;  // a primitive without room for it, which it asks for only later
  std::vector<Cause> remarks;       // about settings that may not mean what people expect

  // Only primitives.
  const core::KindDeclaration* kind = nullptr;
  std::vector<LinkId> queue;  // the unmet links `waits` that end here: those with a place first
  std::string shown_phase;    // the phase with which `state` begins; empty if `state` has none
  std::int64_t used = 0;
  std::optional<std::int64_t> capacity;
  std::size_t places = 0;          // links of the queue that have a place
  std::size_t waiting = 0;         // more than the queue has if claims are hidden
  std::optional<NodeId> made_for;  // the workload for which Konductor has made it
  /// For questions to its plugin. Null unless claims wait, and all claims are known.
  std::shared_ptr<const core::Primitive> stored;

  /// Returns `ref` with the type that kubectl takes. The word of a kind may mean another type there.
  [[nodiscard]] ObjectRef resource() const;
};

/// Returns a node that says nothing yet.
[[nodiscard]] Node new_node(Node::Role role, ObjectRef ref, std::string id);
/// Returns label_in() as sentences have it: "widget db" for a primitive.
[[nodiscard]] std::string subject_in(const std::string& home, const Node& node);

/// A claim that neither holds nor waits.
struct IdleClaim {
  const core::KindDeclaration* kind = nullptr;
  kube::NamespacedName name;
  std::string state;
};

struct Graph {
  std::string home;  // the namespace that it is about; empty: all
  std::vector<Node> nodes;
  std::vector<Link> links;
  std::unordered_map<std::string, NodeId> ids;
  std::vector<IdleClaim> idle_claims;
  std::vector<std::vector<NodeId>> deadlocks;
  std::vector<Finding> stuck_rollouts;
  /// Pods that still run after their claim has expired. They delay nobody. The first node of each is the primitive.
  std::vector<Finding> expired_holders;
  /// By id_of(): workers whose end would cut off the work of a holder that reports its outcome. With its primitive.
  std::unordered_map<std::string, NodeId> must_finish;
  std::vector<std::string> hidden;  // sentences about lists that cannot be read, and plugins that fail or are missing
  Leadership operator_leader;
  Leadership jobs_leader;
  Leadership pods_leader;
  std::string operator_ns;
  kube::WallTime valid_until = kube::WallTime::max();  // time alone changes a fact then

  /// Returns the node with this id, which is only added if there is none. Invalidates references to nodes.
  NodeId add(Node node);
  /// Invalidates references to links.
  LinkId connect(Link link);

  [[nodiscard]] std::string label(const ObjectRef& ref) const { return label_in(home, ref); }
  [[nodiscard]] std::string label(NodeId node) const { return label(nodes[node].ref); }
  [[nodiscard]] std::string subject(NodeId node) const { return subject_in(home, nodes[node]); }
  [[nodiscard]] std::optional<LinkId> link_between(NodeId from, NodeId to) const;
  /// Returns the unmet links that start at the node: all, or those of one kind.
  [[nodiscard]] std::vector<LinkId> open_links(NodeId node, std::optional<Link::Kind> kind = {}) const;
  /// Returns open_links() without those from an owner to Pods that are repeats.
  [[nodiscard]] std::vector<LinkId> chain_links(NodeId node) const;
  /// Returns the links by which a chain goes on after this one. A claim leads only to the holders that block it.
  [[nodiscard]] std::vector<LinkId> links_behind(const Link& link) const;
  /// Returns whether links_behind() has this link `held_by` of the same primitive.
  [[nodiscard]] bool is_behind(const Link& link, LinkId held) const;
  [[nodiscard]] bool may_be_ended(NodeId worker) const { return !must_finish.contains(id_of(nodes[worker].ref)); }
  /// Returns the command that changes what this worker or primitive waits for.
  [[nodiscard]] std::string edit_command(NodeId node) const;
  /// Returns whether the worker, or a part of it, waits.
  [[nodiscard]] bool waits(NodeId node) const { return nodes[node].since.has_value(); }
  /// Returns whether views of `home` show this primitive: it is there, or somebody there holds it or waits for it.
  [[nodiscard]] bool concerns_home(NodeId primitive) const;
  /// Returns "3 of 7", or an empty text.
  [[nodiscard]] std::string place_of(const Link& link) const;
  /// Returns why a link `waits` is unmet, in a few words.
  [[nodiscard]] std::string why_of(const Link& link) const;
};

/// Returns the singular of a type of Kubernetes that owns Pods, or of Pods, by any of the names that kubectl takes.
[[nodiscard]] std::optional<std::string> builtin_type(const std::string& word);
[[nodiscard]] inline bool is_owner_of_pods(const ObjectRef& ref) {
  return builtin_type(ref.type) && ref.type != pod_type;
}

}  // namespace konductor::kondctl
