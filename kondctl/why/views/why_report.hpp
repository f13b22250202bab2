#pragma once

#include "kondctl/why/advice/findings.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <vector>

/// The output of `why`.
namespace konductor::kondctl {

/// One line of the tree that shows what the subject waits for.
struct ChainLine {
  std::string text;
  std::optional<NodeId> node;  // absent in a summary line, such as "and 3 more"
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

[[nodiscard]] std::vector<ReportLine> as_lines(const WhyReport& report, const Graph& graph, bool colours);
[[nodiscard]] std::string as_text(const WhyReport& report, const Graph& graph, bool colours);
[[nodiscard]] nlohmann::json as_json(const WhyReport& report, const Graph& graph);

/// The output of `why` without an argument: the root causes in a namespace.
struct ProblemReport {
  std::size_t waiting = 0;  // the number of waiting workers
  std::vector<Finding> findings;
  std::vector<std::string> rules;  // because of which some of them wait
};

[[nodiscard]] ProblemReport problem_report(const Graph& graph, kube::WallTime now);

[[nodiscard]] std::string as_text(const ProblemReport& report, const Graph& graph, bool colours);
[[nodiscard]] nlohmann::json as_json(const ProblemReport& report, const Graph& graph);

/// Returns {reason, message, advice, cures (the fixes), objects, stops (the blocked work)}.
[[nodiscard]] nlohmann::json as_json(const Finding& finding, const Graph& graph);

[[nodiscard]] nlohmann::json object_of(const Node& node);  // {id, type, namespace, name}

}  // namespace konductor::kondctl
