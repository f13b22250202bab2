#pragma once

#include "kondctl/why/graph/graph.hpp"
#include "kondctl/why/graph/inventory.hpp"
#include "kube/values/error.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace konductor::kondctl {

/// The argument of `why`: an object as the user has named it.
struct ObjectQuery {
  ObjectRef ref;                                    // without a type: any object of this name
  const core::KindDeclaration* claim_of = nullptr;  // set if the type is the claim type of this kind
  bool is_known_type = true;  // false: the type exists only if a claim or an owner reference names it
};

/// Parses NAME, TYPE/NAME or TYPE/NAMESPACE/NAME. TYPE may be written as for kubectl. `ns` is the default namespace.
[[nodiscard]] Result<ObjectQuery> parse_object_query(std::string_view text, const std::string& ns,
                                                     const Catalogue& catalogue);

/// Returns the sources with which the inventory for this query begins.
[[nodiscard]] std::vector<Source> sources_for(const ObjectQuery& query, const Catalogue& catalogue,
                                              const std::string& operator_ns);

/// Finds the object in a graph that was built with Workers::all. Adds a node for an idle claim, for a CronJob, or for a
/// controller whose Pods are all refused. The error says whether the object does not exist, or the user may not list
/// it.
[[nodiscard]] Result<Subject> find_subject(Graph& graph, const ObjectQuery& query, const Inventory& inventory);

}  // namespace konductor::kondctl
