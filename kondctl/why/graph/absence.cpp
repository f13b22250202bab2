#include "kondctl/why/graph/absence.hpp"

#include "jobs/workloads/workload_table.hpp"
#include "kondctl/commands/suggestion.hpp"
#include "kube/values/text.hpp"

#include <fmt/format.h>

namespace konductor::kondctl {

Cause why_missing(const Snapshot& cluster, const Node& node, const Inventory::Listing& others) {
  constexpr std::size_t most_compared = 200;  // many names may be missing, and each is compared with all
  const ObjectRef& ref = node.ref;
  std::vector<std::string> names;
  for (auto one = others.objects().lower_bound({ref.ns, {}});
       one != others.objects().end() && one->first.ns == ref.ns && names.size() < most_compared; ++one)
    names.push_back(one->first.name);
  std::string near = suggestion(ref.name, names);
  for (const core::KindDeclaration& kind : cluster.inventory.catalogue().kinds) {
    const auto* listing = cluster.inventory.listing_of(Source::Of::primitives, kind.primitive_resource(), ref.ns);
    if (near.empty() && listing != nullptr && listing->objects().contains({ref.ns, ref.name}))
      near = kind.word() + " " + ref.name;
  }
  const std::string where = others.refusal ? ": its type is not installed" : " in namespace " + kube::one_line(ref.ns);
  std::string advice = near.empty() ? "Check the name and the namespace. If both are right, create it."
                                    : "Correct the name, or create it. Did you mean " + near + "?";
  if (node.role == Node::Role::worker) {
    advice += " It may also have run already and been deleted";
    advice += ref.type == jobs::workload_types().front().singular ? ", by its ttlSecondsAfterFinished." : ".";
  } else if (near.empty()) {
    advice += " To look in all namespaces: kondctl status -A";
  }
  return {"NotFound", subject_in(cluster.inventory.home(), node) + " does not exist" + where, advice};
}

Cause why_hidden(const Snapshot& cluster, const Node& node, const kube::Resource& resource, const std::string& ns) {
  const std::string where = ns.empty() ? "all namespaces" : "namespace " + kube::one_line(ns);
  return {"Hidden",
          fmt::format("kondctl cannot look behind {}: you may not list {} in {}",
                      subject_in(cluster.inventory.home(), node), kube::to_string(resource), where),
          "Ask somebody who has the role view in " + where + "."};
}

}  // namespace konductor::kondctl
