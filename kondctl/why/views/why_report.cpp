#include "kondctl/why/views/why_report.hpp"

#include "kondctl/why/views/waiting_list.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cctype>
#include <fmt/format.h>
#include <set>

namespace konductor::kondctl {
namespace {

using nlohmann::json;

constexpr std::size_t most_children = 5;
constexpr std::size_t most_holders_named = 3;
constexpr std::size_t most_depth = 40;
constexpr std::size_t most_lines = 300;

/// Draws the graph from one node on as a tree. A node is unfolded only once.
class Chain {
 public:
  Chain(const Graph& graph, kube::WallTime now) : graph_(graph), now_(now) {}

  ChainLine from(const Subject& subject) {
    const Node& node = graph_.nodes[subject.node];
    if (subject.claim && graph_.links[*subject.claim].is<HoldLink>())
      return of_held_claim(graph_.links[*subject.claim]);
    ChainLine root = unfolded(subject.node, first_links(graph_, subject), {}, 0);
    if (node.is<PrimitiveNode>()) add_queue(node.as<PrimitiveNode>(), root);
    if (node.is<WorkerNode>() && root.children.empty() && !node.cause) root.text += holdings_of(subject.node);
    return root;
  }

 private:
  ChainLine of_held_claim(const Link& held) {
    ChainLine line{fmt::format("{} {} {}{}", graph_.label(held.to), held.since ? "has held" : "holds",
                               graph_.subject(held.from), held.since ? " for " + age_of(held.since, now_) : ""),
                   held.to,
                   {}};
    if (graph_.waits(held.to)) line.children.push_back(unfolded(held.to, graph_.chain_links(held.to), {}, 1));
    return line;
  }

  ChainLine unfolded(NodeId id, std::vector<LinkId> links, const std::string& message, std::size_t depth) {
    ChainLine line{text_of(id, links, message), id, {}};
    std::erase_if(links, [this](LinkId link) { return is_told_in_line(graph_.links[link]); });
    if (links.empty()) return line;
    if (!seen_.insert(id).second) {
      line.text = graph_.subject(id) + " (see above)";
      return line;
    }
    std::ranges::stable_partition(links,
                                  [this](LinkId link) { return is_alarming(graph_.nodes[graph_.links[link].to]); });
    std::size_t rest = links.size();
    for (const LinkId next : links) rest += repeats_behind(next);
    for (const LinkId next : links) {
      if (line.children.size() >= most_children || depth == most_depth || ++lines_ > most_lines) break;
      const Link& link = graph_.links[next];
      line.children.push_back(
          unfolded(link.to, graph_.next_links(link), link.is<DependencyLink>() ? link.message : "", depth + 1));
      const std::size_t repeats = repeats_behind(next);
      if (repeats > 0)
        line.children.push_back({fmt::format("and {} more like {}", repeats, graph_.label(link.to)), std::nullopt, {}});
      rest -= 1 + repeats;
    }
    count_rest(line, line.children.size() + rest);
    // A process that holds one claim and waits with another is one line.
    const bool is_same = links.size() == 1 && line.children.front().node &&
                         graph_.label(*line.children.front().node) == graph_.label(id);
    return is_same ? std::move(line.children.front()) : std::move(line);
  }

  void add_queue(const PrimitiveNode& primitive, ChainLine& root) const {
    ChainLine queue{fmt::format("{} waiting", primitive.waiting), std::nullopt, {}};
    for (std::size_t i = 0; i < std::min(primitive.queue.size(), most_children); ++i) {
      const Link& link = graph_.links[primitive.queue[i]];
      queue.children.push_back(
          {graph_.label(link.from) + has_waited(link.since) + after_colon(position_of(link)), link.from, {}});
    }
    if (!queue.children.empty()) count_rest(queue, primitive.waiting);
    if (primitive.waiting > 0) root.children.push_back(std::move(queue));
  }

  static void count_rest(ChainLine& line, std::size_t all) {
    if (all > line.children.size())
      line.children.push_back({fmt::format("and {} more", all - line.children.size()), std::nullopt, {}});
  }

  [[nodiscard]] std::size_t repeats_behind(LinkId id) const {
    const Link& link = graph_.links[id];
    const auto* child = std::get_if<WorkerNode>(&graph_.nodes[link.to].role);
    return link.is<ChildLink>() && child != nullptr ? child->duplicates : 0;
  }

  static bool is_alarming(const Node& node) { return node.is_deadlocked || node.cause; }

  /// Holders that simply work are named in the line of their primitive.
  [[nodiscard]] bool is_told_in_line(const Link& link) const {
    const Node& to = graph_.nodes[link.to];
    return link.is<HoldLink>() && !to.cause && to.presence != Node::Presence::missing && !to.is_done &&
           graph_.open_links(link.to).empty();
  }

  [[nodiscard]] std::string has_waited(const std::optional<kube::WallTime>& since) const {
    return since ? " has waited " + age_of(since, now_) : " waits";
  }

  [[nodiscard]] std::string position_of(const Link& link) const {
    if (link.position() == 0) return link.message;
    const auto& wait = link.as<WaitLink>();
    std::string text = "place " + graph_.position_text(link);
    if (wait.granted_at) text += ", its turn comes in " + age_of(now_, *wait.granted_at);
    if (const auto ahead = graph_.waiter_ahead_of(link)) text += ", behind " + graph_.label(graph_.links[*ahead].from);
    if (!wait.is_only_queued && !wait.granted_at) return text + ", " + link.message;
    return wait.claim.units > 1 ? fmt::format("{}, asks for {}", text, wait.claim.units) : text;
  }

  [[nodiscard]] std::string text_of(NodeId id, const std::vector<LinkId>& links, const std::string& message) const {
    const Node& node = graph_.nodes[id];
    const std::string subject = graph_.subject(id);
    if (node.is<UnreadNode>()) return subject + after_colon(node.state);
    if (node.is<PrimitiveNode>()) return subject + after_colon(node.state) + holders_of(links);
    const auto waits = std::ranges::find_if(links, [this](LinkId link) { return graph_.links[link].is<WaitLink>(); });
    if (waits != links.end()) {
      const Link& link = graph_.links[*waits];
      const bool is_missing = graph_.nodes[link.to].presence == Node::Presence::missing;
      return subject + has_waited(links.size() == 1 && !node.is_managed() ? link.since : node.since) +
             after_colon(is_missing ? "" : position_of(link));
    }
    if (node.state.empty()) return subject + after_colon(message);
    if (node.is_running() && !links.empty()) return subject + " has started";
    return subject + " " + node.state +
           (node.cause || node.presence == Node::Presence::missing ? "" : after_colon(message));
  }

  [[nodiscard]] std::string holders_of(std::vector<LinkId> holders) const {
    std::erase_if(holders, [this](LinkId id) { return !graph_.links[id].is<HoldLink>(); });
    std::vector<std::string> named;
    for (std::size_t i = 0; i < std::min(holders.size(), most_holders_named); ++i) {
      const Link& link = graph_.links[holders[i]];
      std::string facts;
      for (const std::string& fact :
           {link.claim().key, link.claim().units > 1 ? fmt::format("{} units", link.claim().units) : "",
            age_of(link.since, now_), link.message})
        facts += (facts.empty() || fact.empty() ? "" : ", ") + fact;
      named.push_back(graph_.label(link.to) + (facts.empty() ? "" : " (" + facts + ")"));
    }
    return named.empty() ? std::string{} : ", held by " + in_prose(std::move(named), holders.size());
  }

  /// Returns the end of the line of a worker that does not wait.
  [[nodiscard]] std::string holdings_of(NodeId worker) const {
    std::vector<std::string> held;
    for (const Link& link : graph_.links)
      if (link.is<HoldLink>() && link.to == worker) held.push_back(graph_.subject(link.from));
    const std::size_t all = held.size();
    held.resize(std::min(all, most_children));
    const Node& node = graph_.nodes[worker];
    if (held.empty() && node.state.empty()) return " has no Pod or Job that waits for Konductor";
    if (held.empty())
      return node.presence == Node::Presence::exists ? ", and waits for nothing that kondctl can see" : "";
    return (node.state.empty() ? " holds " : ", and holds ") + in_prose(std::move(held), all);
  }

  const Graph& graph_;
  kube::WallTime now_;
  std::set<NodeId> seen_;
  std::size_t lines_ = 0;
};

void draw(const ChainLine& line, const std::string& indent, std::vector<ReportLine>& lines) {
  for (const ChainLine& child : line.children) {
    const bool is_last = &child == &line.children.back();
    lines.push_back({indent + (is_last ? "└─ " : "├─ ") + child.text});
    draw(child, indent + (is_last ? "   " : "│  "), lines);
  }
}

/// A name at the start of a sentence keeps its letter case.
std::string as_sentence(std::string text) {
  const bool begins_with_name = text.find('/') < text.find(' ') || text.starts_with("kondctl");
  if (!begins_with_name && !text.empty())
    text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text.ends_with('.') || text.ends_with('?') ? text : text + ".";
}

std::string about_stopped(const Cause& cause, const Graph& graph) {
  constexpr std::size_t most_named = 8;
  std::vector<std::string> named;
  for (std::size_t i = 0; i < std::min(cause.stops.size(), most_named); ++i)
    named.push_back(graph.label(cause.stops[i]));
  return fmt::format("  It {} {}.", cause.reason == failed_reason ? "stops" : "delays",
                     in_prose(std::move(named), cause.stops.size()));
}

void add_findings(const std::vector<Finding>& findings, const Graph& graph, bool colours,
                  std::vector<ReportLine>& lines) {
  for (const Finding& finding : findings) {
    const Cause& cause = finding.cause;
    const Colour colour = !colours || is_harmless(cause) ? Colour::none : Colour::bad;
    lines.insert(lines.end(), {ReportLine{}, ReportLine{colourize(as_sentence(cause.message), colour)}});
    if (!cause.stops.empty()) lines.push_back({about_stopped(cause, graph)});
    for (const Cure& cure : cause.cures) lines.push_back({"  " + sentence_of(cure), cure.command});
  }
  for (const std::string& hidden : graph.hidden)
    lines.insert(lines.end(), {ReportLine{}, ReportLine{"The answer may be incomplete: " + hidden + "."}});
}

std::string join_lines(const std::vector<ReportLine>& lines) {
  std::string text;
  for (const ReportLine& line : lines) text += line.joined() + "\n";
  return text;
}

json objects_at(const std::vector<NodeId>& nodes, const Graph& graph) {
  json objects = json::array();
  for (const NodeId id : nodes) objects.push_back(object_of(graph.nodes[id]));
  return objects;
}

json causes_of(const std::vector<Finding>& findings, const Graph& graph) {
  json causes = json::array();
  for (const Finding& finding : findings) causes.push_back(as_json(finding, graph));
  return causes;
}

json json_of_line(const ChainLine& line, const Graph& graph) {
  json shown = line.node ? object_of(graph.nodes[*line.node]) : json::object();
  shown["text"] = line.text;
  json& children = shown["children"] = json::array();
  for (const ChainLine& child : line.children) children.push_back(json_of_line(child, graph));
  return shown;
}

}  // namespace

WhyReport why_report(const Graph& graph, const Subject& subject, kube::WallTime now) {
  return {Chain(graph, now).from(subject), findings_for(graph, subject, now)};
}

std::vector<ReportLine> as_lines(const WhyReport& answer, const Graph& graph, bool colours) {
  std::vector<ReportLine> lines = {ReportLine{answer.chain.text}};
  draw(answer.chain, {}, lines);
  add_findings(answer.findings, graph, colours, lines);
  return lines;
}

std::string as_text(const WhyReport& answer, const Graph& graph, bool colours) {
  return join_lines(as_lines(answer, graph, colours));
}

json as_json(const WhyReport& answer, const Graph& graph) {
  const NodeId subject = *answer.chain.node;
  return {{"object", object_of(graph.nodes[subject])},
          {"waits", graph.waits(subject)},
          {"chain", json_of_line(answer.chain, graph)},
          {"causes", causes_of(answer.findings, graph)},
          {"hidden", graph.hidden}};
}

ProblemReport problem_report(const Graph& graph, kube::WallTime now) {
  std::set<NodeId> waiting;
  for (const Waiting& one : find_waiting(graph, {})) waiting.insert(one.worker);
  return {waiting.size(), trouble_in(graph, now)};
}

std::string as_text(const ProblemReport& answer, const Graph& graph, bool colours) {
  const std::size_t causes = answer.findings.size();
  const std::string head = fmt::format(
      "{}: {} waiting, {}\n", graph.home.empty() ? "all namespaces" : "namespace " + graph.home, answer.waiting,
      causes == 0 ? "and kondctl sees no trouble"
                  : fmt::format("{} cause{} of trouble", causes, causes == 1 ? "" : "s"));
  const std::string list = fmt::format("\nTo list all that waits: kondctl status --waiting {}\n",
                                       graph.home.empty() ? "-A" : "-n " + shell_word(graph.home));
  std::vector<ReportLine> lines;
  add_findings(answer.findings, graph, colours, lines);
  return head + join_lines(lines) + (answer.waiting == 0 ? "" : list);
}

json as_json(const ProblemReport& answer, const Graph& graph) {
  return {{"namespace", graph.home},
          {"waiting", answer.waiting},
          {"causes", causes_of(answer.findings, graph)},
          {"hidden", graph.hidden}};
}

json as_json(const Finding& finding, const Graph& graph) {
  constexpr std::array effects = {"None", "Changes", "OwnersDecision", "EndsWork"};  // in the order of Cure::Effect
  const Cause& cause = finding.cause;
  json cures = json::array();
  for (const Cure& cure : cause.cures)
    cures.push_back({{"effect", effects.at(static_cast<std::size_t>(cure.effect))},
                     {"text", cure.text},
                     {"command", cure.command}});
  return {{"reason", cause.reason},
          {"message", cause.message},
          {"advice", cause.advice},
          {"cures", std::move(cures)},
          {"objects", objects_at(finding.nodes, graph)},
          {"stops", objects_at(cause.stops, graph)}};
}

json object_of(const Node& node) {
  return {{"id", node.id}, {"type", node.ref.type}, {"namespace", node.ref.ns}, {"name", node.ref.name}};
}

}  // namespace konductor::kondctl
