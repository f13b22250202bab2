#pragma once

#include "kondctl/why/graph/graph.hpp"
#include "kondctl/why/graph/inventory.hpp"
#include "kube/values/error.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace konductor::kondctl {

/// An object as the user has named it.
struct ObjectQuery {
  ObjectRef ref;                                    // without a type: any object of this name
  const core::KindDeclaration* claim_of = nullptr;  // it is a claim of this kind
  bool is_known_type = true;                        // false: only a claim or an owner reference can tell
};

/// Reads NAME, TYPE/NAME or TYPE/NAMESPACE/NAME. TYPE may be written as kubectl takes it. `ns` is the default.
[[nodiscard]] Result<ObjectQuery> parse_object_query(std::string_view text, const std::string& ns,
                                                     const Catalogue& catalogue);

/// Returns the sources that `why` reads first for this question.
[[nodiscard]] std::vector<Source> sources_for(const ObjectQuery& question, const Catalogue& catalogue,
                                              const std::string& operator_ns);

/// Finds the object in a graph with Workers::all, and adds a node for it if it is not involved in anything. The error
/// says whether it does not exist, or may not be seen.
[[nodiscard]] Result<Subject> find_subject(Graph& graph, const ObjectQuery& question, const Inventory& inventory);

}  // namespace konductor::kondctl
