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

struct WhyReport {
  ChainLine chain;
  std::vector<Finding> findings;
};

[[nodiscard]] WhyReport why_report(const Graph& graph, const Subject& subject, kube::WallTime now);

/// One line of output. The command is separate, so that `top` can wrap it for a shell.
struct ReportLine {
  std::string text;
  std::string command = {};  // follows the text after a blank; may be empty

  [[nodiscard]] std::string joined() const { return command.empty() ? text : text + " " + command; }
};

[[nodiscard]] std::vector<ReportLine> as_lines(const WhyReport& answer, const Graph& graph, bool colours);
[[nodiscard]] std::string as_text(const WhyReport& answer, const Graph& graph, bool colours);
[[nodiscard]] nlohmann::json as_json(const WhyReport& answer, const Graph& graph);

/// The answer of `why` without an object.
struct ProblemReport {
  std::size_t waiting = 0;  // workers in the graph's home
  std::vector<Finding> findings;
};

[[nodiscard]] ProblemReport problem_report(const Graph& graph, kube::WallTime now);

[[nodiscard]] std::string as_text(const ProblemReport& answer, const Graph& graph, bool colours);
[[nodiscard]] nlohmann::json as_json(const ProblemReport& answer, const Graph& graph);

/// Returns {reason, message, advice, cures, objects, stops}.
[[nodiscard]] nlohmann::json as_json(const Finding& finding, const Graph& graph);

/// Returns {id, type, namespace, name}.
[[nodiscard]] nlohmann::json object_of(const Node& node);

}  // namespace konductor::kondctl
