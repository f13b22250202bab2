#include "kondctl/why/views/why_report.hpp"

#include "kondctl/protocol/create/holder_note.hpp"
#include "kondctl/why/graph/imposed_rules.hpp"
#include "kondctl/why/views/waiting_list.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cctype>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>

// A report has two parts. ChainBuilder draws the tree of what the subject waits for, and findings_for() supplies the
// problems with their fixes. The rest of the file renders both parts as text or JSON.

namespace konductor::kondctl {
namespace {

using nlohmann::json;

constexpr std::size_t max_children = 5;
constexpr std::size_t max_holders_named = 3;
constexpr std::size_t max_depth = 40;
constexpr std::size_t max_lines = 300;

std::string note_after_name(const Link& link) {
  const std::string note = quoted_note(link.claim().note);
  return note.empty() ? note : fmt::format(" ({})", note);
}

/// Turns all that one node waits for, directly or not, into a tree of lines. A node is expanded only once.
class ChainBuilder {
 public:
  ChainBuilder(const Graph& graph, kube::WallTime now) : graph_(graph), now_(now) {}

  ChainLine from(const Subject& subject) {
    const Node& node = graph_.nodes[subject.node];
    if (subject.claim && graph_.links[*subject.claim].is<HoldLink>())
      return of_held_claim(graph_.links[*subject.claim]);
    ChainLine root = expand(subject.node, first_links(graph_, subject), /*message=*/{}, /*depth=*/0);
    if (node.is<PrimitiveNode>()) add_queue(node.as<PrimitiveNode>(), root);
    if (node.is<WorkerNode>() && root.children.empty() && !node.cause) root.text += holdings_of(subject.node);
    return root;
  }

 private:
  ChainLine of_held_claim(const Link& held) {
    const std::string holder = graph_.label(held.to);
    const std::string primitive = graph_.subject(held.from);
    ChainLine line{{}, held.to, {}};
    if (held.since) {
      line.text = fmt::format("{} has held {} for {}", holder, primitive, age_of(held.since, now_));
    } else {
      line.text = fmt::format("{} holds {}", holder, primitive);
    }
    line.text += note_after_name(held);
    if (graph_.waits(held.to))
      line.children.push_back(expand(held.to, graph_.chain_links(held.to), /*message=*/{}, /*depth=*/1));
    return line;
  }

  /// Returns the line of a node, with a child for each of its `links`. The nodes with a problem come first, so
  /// that the limits on the size of the tree do not hide them. `message` is what a primitive says about this node,
  /// if the node is one of its dependencies.
  ChainLine expand(NodeId id, std::vector<LinkId> links, const std::string& message, std::size_t depth) {
    ChainLine line{text_of(id, links, message), id, {}};
    std::erase_if(links, [this](LinkId link) { return is_shown_inline(graph_.links[link]); });
    if (links.empty()) return line;
    if (!seen_.insert(id).second) {
      line.text = graph_.subject(id) + " (see above)";
      return line;
    }
    std::ranges::stable_partition(links,
                                  [this](LinkId link) { return has_problem(graph_.nodes[graph_.links[link].to]); });
    // `rest` counts the children that have no line yet.
    std::size_t rest = links.size();
    for (const LinkId next : links) rest += duplicates_of(next);
    for (const LinkId next : links) {
      if (line.children.size() >= max_children || depth == max_depth || lines_ >= max_lines) break;
      ++lines_;
      const Link& link = graph_.links[next];
      line.children.push_back(
          expand(link.to, graph_.next_links(link), link.is<DependencyLink>() ? link.message : "", depth + 1));
      const bool is_run_of_cronjob = graph_.nodes[id].ref.type == cronjob_type && graph_.nodes[link.to].is_running();
      if (ChainLine& child = line.children.back(); is_run_of_cronjob && child.children.empty())
        child.text += holdings_of(link.to);
      const std::size_t duplicates = duplicates_of(next);
      if (duplicates > 0)
        line.children.push_back(
            {fmt::format("and {} more like {}", duplicates, graph_.label(link.to)), std::nullopt, {}});
      rest -= 1 + duplicates;
    }
    count_rest(line, line.children.size() + rest);
    // A process that holds one claim and waits with another has two nodes. Show them as one line.
    const bool is_same = links.size() == 1 && line.children.front().node &&
                         graph_.label(*line.children.front().node) == graph_.label(id);
    return is_same ? std::move(line.children.front()) : std::move(line);
  }

  void add_queue(const PrimitiveNode& primitive, ChainLine& root) const {
    ChainLine queue{fmt::format("{} waiting", primitive.waiting), std::nullopt, {}};
    for (std::size_t i = 0; i < std::min(primitive.queue.size(), max_children); ++i) {
      const Link& link = graph_.links[primitive.queue[i]];
      queue.children.push_back({graph_.label(link.from) + note_after_name(link) + by_rules(link) +
                                    has_waited(link.since) + after_colon(position_of(link)),
                                link.from,
                                {}});
    }
    if (!queue.children.empty()) count_rest(queue, primitive.waiting);
    if (primitive.waiting > 0) root.children.push_back(std::move(queue));
  }

  static void count_rest(ChainLine& line, std::size_t all) {
    if (all > line.children.size())
      line.children.push_back({fmt::format("and {} more", all - line.children.size()), std::nullopt, {}});
  }

  [[nodiscard]] std::size_t duplicates_of(LinkId id) const {
    const Link& link = graph_.links[id];
    const auto* child = std::get_if<WorkerNode>(&graph_.nodes[link.to].role);
    return link.is<ChildLink>() && child != nullptr ? child->duplicates : 0;
  }

  static bool has_problem(const Node& node) { return node.is_deadlocked || node.cause; }

  /// A holder that simply works gets no line of its own. The line of its primitive names it.
  [[nodiscard]] bool is_shown_inline(const Link& link) const {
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
    // `granted_at` is in the future, so age_of() counts from now.
    if (wait.granted_at) text += ", its turn comes in " + age_of(now_, *wait.granted_at);
    if (const auto ahead = graph_.waiter_ahead_of(link)) text += ", behind " + graph_.label(graph_.links[*ahead].from);
    if (wait.has_own_message && !wait.granted_at) return text + ", " + link.message;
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
      // A managed worker has waited since its suspension. For such a worker and for a worker with several links, show
      // the age of the whole wait instead of the age of one claim.
      const auto& since = links.size() == 1 && !node.is_managed() ? link.since : node.since;
      const std::string position = is_missing ? "" : position_of(link);
      return subject + note_after_name(link) + by_rules(link) + has_waited(since) + after_colon(position);
    }
    // A worker has no state if kondctl does not read it, as for a process or a Deployment.
    if (node.state.empty()) return subject + after_colon(message);
    if (node.is_running() && !links.empty()) return subject + " has started";
    const bool omits_message = node.cause || node.presence == Node::Presence::missing;
    return fmt::format("{} {}{}", subject, node.state, omits_message ? "" : after_colon(message));
  }

  [[nodiscard]] std::string holders_of(std::vector<LinkId> holders) const {
    std::erase_if(holders, [this](LinkId id) { return !graph_.links[id].is<HoldLink>(); });
    std::vector<std::string> named;
    for (std::size_t i = 0; i < std::min(holders.size(), max_holders_named); ++i) {
      const Link& link = graph_.links[holders[i]];
      const std::string units = link.claim().units > 1 ? fmt::format("{} units", link.claim().units) : "";
      std::vector<std::string> facts = {link.claim().key,           units,        age_of(link.since, now_),
                                        name_rules(rules_of(link)), link.message, quoted_note(link.claim().note)};
      std::erase(facts, "");
      named.push_back(graph_.label(link.to));
      if (!facts.empty()) named.back() += fmt::format(" ({})", fmt::join(facts, ", "));
    }
    return named.empty() ? std::string{} : ", held by " + join_with_and(std::move(named), holders.size());
  }

  [[nodiscard]] std::string age_and_note(const Link& held) const {
    const std::string note = quoted_note(held.claim().note);
    if (note.empty() || !held.since) return note_after_name(held);
    return fmt::format(" ({}, {})", age_of(held.since, now_), note);
  }

  [[nodiscard]] std::string holdings_of(NodeId worker) const {
    std::vector<std::string> held;
    for (const Link& link : graph_.links)
      if (link.is<HoldLink>() && link.to == worker) held.push_back(graph_.subject(link.from) + age_and_note(link));
    const std::size_t all = held.size();
    held.resize(std::min(all, max_children));
    const Node& node = graph_.nodes[worker];
    if (held.empty() && node.state.empty()) return " has no Pod or Job that waits for Konductor";
    if (held.empty())
      return node.presence == Node::Presence::exists ? ", and waits for nothing that kondctl can see" : "";
    return (node.state.empty() ? " holds " : ", and holds ") + join_with_and(std::move(held), all);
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

/// Capitalizes the message and ends it with a full stop. A name at its start keeps its letter case.
std::string as_sentence(const Cause& cause) {
  std::string text = cause.message;
  // A name is TYPE/NAME, so its slash comes before the first blank.
  const bool begins_with_name = text.find('/') < text.find(' ') || cause.begins_with_program;
  if (!begins_with_name && !text.empty())
    text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text.ends_with('.') || text.ends_with('?') ? text : text + ".";
}

std::string about_stopped(const Cause& cause, const Graph& graph) {
  constexpr std::size_t max_named = 8;
  std::vector<std::string> named;
  for (std::size_t i = 0; i < std::min(cause.blocked_workers.size(), max_named); ++i)
    named.push_back(graph.label(cause.blocked_workers[i]));
  return fmt::format("  It {} {}.", cause.reason == failed_reason ? "stops" : "delays",
                     join_with_and(std::move(named), cause.blocked_workers.size()));
}

void add_findings(const std::vector<Finding>& findings, const Graph& graph, bool colours,
                  std::vector<ReportLine>& lines) {
  for (const Finding& finding : findings) {
    const Cause& cause = finding.cause;
    const Colour colour = !colours || is_harmless(cause) ? Colour::none : Colour::bad;
    lines.insert(lines.end(), {ReportLine{}, ReportLine{colourize(as_sentence(cause), colour)}});
    if (!cause.blocked_workers.empty()) lines.push_back({about_stopped(cause, graph)});
    for (const Fix& fix : cause.fixes) lines.push_back({"  " + sentence_of(fix), fix.command});
  }
  for (const std::string& hidden : graph.hidden)
    lines.insert(lines.end(), {ReportLine{}, ReportLine{fmt::format("The answer may be incomplete: {}.", hidden)}});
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
  json& children = shown["children"];
  children = json::array();
  for (const ChainLine& child : line.children) children.push_back(json_of_line(child, graph));
  return shown;
}

}  // namespace

WhyReport why_report(const Graph& graph, const Subject& subject, kube::WallTime now) {
  return {ChainBuilder(graph, now).from(subject), findings_for(graph, subject, now)};
}

std::vector<ReportLine> as_lines(const WhyReport& report, const Graph& graph, bool colours) {
  std::vector<ReportLine> lines = {ReportLine{report.chain.text}};
  draw(report.chain, {}, lines);
  add_findings(report.findings, graph, colours, lines);
  return lines;
}

std::string as_text(const WhyReport& report, const Graph& graph, bool colours) {
  return join_lines(as_lines(report, graph, colours));
}

json as_json(const WhyReport& report, const Graph& graph) {
  const NodeId subject = *report.chain.node;
  return {{"object", object_of(graph.nodes[subject])},   {"waits", graph.waits(subject)},
          {"rules", rules_of(graph, subject)},           {"chain", json_of_line(report.chain, graph)},
          {"causes", causes_of(report.findings, graph)}, {"hidden", graph.hidden}};
}

ProblemReport problem_report(const Graph& graph, kube::WallTime now) {
  std::set<NodeId> waiting;
  std::set<std::string> rules;
  for (const Waiting& entry : find_waiting(graph, {})) {
    waiting.insert(entry.worker);
    const Rules imposing = entry.link ? rules_of(graph.links[*entry.link]) : rules_of(graph, entry.worker);
    rules.insert(imposing.begin(), imposing.end());
  }
  return {waiting.size(), root_causes_in(graph, now), {rules.begin(), rules.end()}};
}

std::string as_text(const ProblemReport& report, const Graph& graph, bool colours) {
  const std::size_t causes = report.findings.size();
  const std::string scope = graph.home.empty() ? "all namespaces" : "namespace " + graph.home;
  std::string verdict = "and kondctl has found no root cause";
  if (causes > 0) verdict = fmt::format("{} root cause{}", causes, causes == 1 ? "" : "s");
  const std::string head = fmt::format("{}: {} waiting, {}\n", scope, report.waiting, verdict);
  const std::string list = fmt::format("\nTo list all that waits: kondctl status --waiting {}\n",
                                       graph.home.empty() ? "-A" : "-n " + shell_quoted(graph.home));
  std::vector<ReportLine> lines;
  add_findings(report.findings, graph, colours, lines);
  if (!report.rules.empty())
    lines.insert(lines.end(), {ReportLine{}, ReportLine{fmt::format("Pods are SchedulingGated because of the {}. {}.",
                                                                    name_rules(report.rules), what_a_rule_is)}});
  return head + join_lines(lines) + (report.waiting == 0 ? "" : list);
}

json as_json(const ProblemReport& report, const Graph& graph) {
  return {{"namespace", graph.home},
          {"waiting", report.waiting},
          {"rules", report.rules},
          {"causes", causes_of(report.findings, graph)},
          {"hidden", graph.hidden}};
}

json as_json(const Finding& finding, const Graph& graph) {
  constexpr std::array effects = {"None", "Changes", "OwnersDecision", "EndsWork"};  // in the order of Fix::Effect
  const Cause& cause = finding.cause;
  json fixes = json::array();
  for (const Fix& fix : cause.fixes)
    fixes.push_back(
        {{"effect", effects.at(static_cast<std::size_t>(fix.effect))}, {"text", fix.text}, {"command", fix.command}});
  return {{"reason", cause.reason},
          {"message", cause.message},
          {"advice", cause.advice},
          {"cures", std::move(fixes)},
          {"objects", objects_at(finding.nodes, graph)},
          {"stops", objects_at(cause.blocked_workers, graph)}};
}

json object_of(const Node& node) {
  return {{"id", node.id}, {"type", node.ref.type}, {"namespace", node.ref.ns}, {"name", node.ref.name}};
}

}  // namespace konductor::kondctl
