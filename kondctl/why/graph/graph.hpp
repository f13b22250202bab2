#pragma once

#include "kondctl/why/graph/leadership.hpp"
#include "kondctl/why/graph/link.hpp"
#include "kondctl/why/graph/node.hpp"
#include "kondctl/why/graph/wording.hpp"

#include <optional>
#include <set>
#include <unordered_map>

namespace konductor::kondctl {

/// Returns "TYPE/NAMESPACE/NAME". This is Node::id, except that "@" and a suffix tell nodes of the same name apart.
[[nodiscard]] std::string id_of(const ObjectRef& ref);
/// Returns "job/load", or "job/NAMESPACE/load" outside of the namespace `home`. `why` accepts both as its argument.
[[nodiscard]] std::string label_in(const std::string& home, const ObjectRef& ref);
/// Returns label_in() for use in a sentence. A primitive is written "widget db" there.
[[nodiscard]] std::string subject_in(const std::string& home, const Node& node);

/// What the user asks `why` about: a node, or only one of its claims.
struct Subject {
  NodeId node = 0;
  std::optional<LinkId> claim = {};
};

/// A cause, and the nodes that it is about.
struct Finding {
  Cause cause;
  std::vector<NodeId> nodes;
};

/// A finding about a primitive that does not keep its queue from moving, so the waits are explained beside it.
struct Notice {
  Finding finding;                // its first node is the primitive
  std::set<NodeId> workers = {};  // `why` shows it for these too, although no chain leads from them to the primitive
};

/// A claim that neither holds nor waits, for example because it has expired.
struct IdleClaim {
  const core::KindDeclaration* kind = nullptr;
  kube::NamespacedName name;
  std::string state;
};

/// The wait-for graph behind `why`, `status --waiting`, `top` and the dashboard. Its nodes are primitives and workers.
/// A link is "met" when its wait is over. A chain is a path along unmet links. Messages and states in the graph are
/// safe to print on a terminal. ObjectRef and Node::id are not.
struct Graph {
  std::string home;  // the namespace that the graph is about; empty: all
  std::vector<Node> nodes;
  std::vector<Link> links;
  std::unordered_map<std::string, NodeId> ids;  // by Node::id
  std::vector<IdleClaim> idle_claims;
  std::vector<std::vector<NodeId>> deadlocks;
  std::vector<Finding> stuck_rollouts;
  /// Pods that run outside of a limit: their claim has expired, or their label has no effect. They block no claim.
  std::vector<Finding> uncounted_work;
  std::vector<Notice> notices;
  /// Workers that must not be ended, by id_of(), each with the primitive that awaits the outcome of the work.
  std::unordered_map<std::string, NodeId> must_finish;
  std::vector<std::string> hidden;  // why the graph may be incomplete: forbidden lists, and failing or missing plugins
  Leadership operator_leader;
  Leadership jobs_leader;
  Leadership pods_leader;
  std::string operator_ns;
  kube::WallTime valid_until = kube::WallTime::max();  // the graph is outdated then, even if no object changes

  /// Adds the node unless its id is taken, and returns the node of that id. Invalidates references to nodes.
  NodeId add(Node node);
  LinkId connect(Link link);  // invalidates references to links

  [[nodiscard]] std::optional<NodeId> find(const ObjectRef& ref) const;
  [[nodiscard]] std::string label(const ObjectRef& ref) const { return label_in(home, ref); }
  [[nodiscard]] std::string label(NodeId node) const { return label(nodes[node].ref); }
  [[nodiscard]] std::string subject(NodeId node) const { return subject_in(home, nodes[node]); }
  [[nodiscard]] std::optional<LinkId> link_between(NodeId from, NodeId to) const;
  /// Returns the node's outgoing links that are not met: all, or those of one type.
  [[nodiscard]] std::vector<LinkId> open_links(NodeId node) const;
  template <class Type>
  [[nodiscard]] std::vector<LinkId> open_links(NodeId node) const {
    std::vector<LinkId> open = open_links(node);
    std::erase_if(open, [this](LinkId id) { return !links[id].is<Type>(); });
    return open;
  }
  /// Returns open_links() without the links to gated Pods that wait exactly as a sibling does.
  [[nodiscard]] std::vector<LinkId> chain_links(NodeId node) const;
  /// Returns the links with which a chain continues after this one. A claim leads only to the holders that block it.
  [[nodiscard]] std::vector<LinkId> next_links(const Link& link) const;
  /// Returns whether next_links() of `link` include `held`, which is a HoldLink of the same primitive.
  [[nodiscard]] bool is_blocked_by(const Link& link, LinkId held) const;
  /// Returns the first blocker of the claim, if that blocker is a waiting claim.
  [[nodiscard]] std::optional<LinkId> waiter_ahead_of(const Link& link) const;
  [[nodiscard]] bool may_be_ended(NodeId worker) const { return !must_finish.contains(id_of(nodes[worker].ref)); }
  /// Returns the node that the user edits to change this one: the workload that a primitive was made for, or itself.
  [[nodiscard]] NodeId origin_of(NodeId node) const;
  [[nodiscard]] std::string edit_command(NodeId node) const;
  [[nodiscard]] Fix edit_fix(NodeId node, std::string text) const;  // a safe fix with edit_command()
  /// Returns whether the work behind a HoldLink has ended, so that its claim only waits to be freed.
  [[nodiscard]] bool has_finished(const Link& held) const;
  [[nodiscard]] bool waits(NodeId node) const { return nodes[node].since.has_value(); }  // itself, or a child of it
  /// Returns whether the primitive, one of its holders or one of its waiters is in the namespace `home`.
  [[nodiscard]] bool concerns_home(NodeId primitive) const;
  [[nodiscard]] std::string position_text(const Link& link) const;       // "3 of 7"; empty without a position
  [[nodiscard]] std::string explain_unmet_wait(const Link& link) const;  // of a WaitLink, in a few words
};

/// Takes any name that kubectl accepts for Pods or a built-in controller of Pods, except Jobs. Returns the singular.
[[nodiscard]] std::optional<std::string> builtin_type(const std::string& name);
[[nodiscard]] inline bool is_owner_of_pods(const ObjectRef& ref) {
  return builtin_type(ref.type) && ref.type != pod_type;
}

}  // namespace konductor::kondctl
