#pragma once

#include "kondctl/why/advice/findings.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <vector>

/// The answer of `why`.
namespace konductor::kondctl {

struct ChainLine {
  std::string text;
  std::optional<NodeId> node;  // absent: the line counts others
  std::vector<ChainLine> children;
};

struct WhyAnswer {
  ChainLine chain;
  std::vector<Finding> findings;
};

[[nodiscard]] WhyAnswer answer_for(const Graph& graph, const Subject& subject, kube::WallTime now);

[[nodiscard]] std::string as_text(const WhyAnswer& answer, const Graph& graph, bool colours);
[[nodiscard]] nlohmann::json as_json(const WhyAnswer& answer, const Graph& graph);

/// The answer of `why` without an object.
struct TroubleAnswer {
  std::size_t waiting = 0;  // workers in the graph's home
  std::vector<Finding> findings;
};

[[nodiscard]] TroubleAnswer trouble_answer(const Graph& graph, kube::WallTime now);

[[nodiscard]] std::string as_text(const TroubleAnswer& answer, const Graph& graph, bool colours);
[[nodiscard]] nlohmann::json as_json(const TroubleAnswer& answer, const Graph& graph);

/// Returns {reason, message, advice, cures, objects, stops}.
[[nodiscard]] nlohmann::json as_json(const Finding& finding, const Graph& graph);

/// Returns {id, type, namespace, name}.
[[nodiscard]] nlohmann::json object_of(const Node& node);

}  // namespace konductor::kondctl
