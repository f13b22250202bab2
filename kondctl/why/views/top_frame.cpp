#include "kondctl/why/views/top_frame.hpp"

#include "jobs/claims/reasons.hpp"
#include "kondctl/protocol/create/holder_note.hpp"
#include "kondctl/tables/table.hpp"
#include "kondctl/why/graph/imposed_rules.hpp"
#include "kondctl/why/views/why_report.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <limits>
#include <span>

// From top to bottom, a screen has the head with alerts, the list of primitives, the details of the selected primitive,
// and a line of help. Frame renders each part, and top_frame() divides the window's rows among them.

namespace konductor::kondctl {
namespace {

using Lines = std::vector<std::string>;

constexpr std::size_t bar_width = 10;
constexpr std::size_t max_alerts = 3;
constexpr std::size_t details_without_window = 42;  // rows for the selected primitive if there is no terminal
constexpr std::size_t table_head = 2;               // rows: an empty line and the titles
constexpr std::size_t unlimited = std::numeric_limits<std::size_t>::max();

bool continues_character(char byte) {  // in UTF-8
  return (static_cast<unsigned char>(byte) & 0xC0U) == 0x80U;
}

void append(Lines& lines, std::string_view text) {
  for (std::size_t end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
    lines.emplace_back(text.substr(0, end));
    text.remove_prefix(end + 1);
  }
}

/// Wraps lines at blanks. A long command gets its own lines, with backslashes, so that it can be pasted into a shell.
void append_wrapped(Lines& all, const std::vector<ReportLine>& lines, std::size_t columns) {
  constexpr std::size_t indent = 4;  // a cut within it would not shorten the line
  // `continued` ends each line that is cut. A line without a blank to cut at, where rfind() returns npos, stays whole.
  const auto add = [&](std::string_view line, std::string_view continued) {
    const std::size_t width = columns - std::min(columns, continued.size());
    for (std::size_t cut = line.rfind(' ', width); line.size() > columns && cut > indent && cut <= width;
         cut = line.rfind(' ', width)) {
      all.push_back(std::string(line.substr(0, cut)).append(continued));
      line.remove_prefix(cut);
    }
    all.emplace_back(line);
  };
  for (const ReportLine& line : lines) {
    const bool is_split = !line.command.empty() && line.joined().size() > columns;
    add(is_split ? line.text : line.joined(), {});
    if (is_split) add(" " + line.command, " \\");
  }
}

/// Returns a usage bar. It is empty only if nothing is used, and full only if nothing is free.
std::string bar_of(const PrimitiveNode& primitive) {
  const std::int64_t used = primitive.used;
  const std::int64_t all = primitive.capacity.value_or(used);
  std::size_t filled = used > 0 ? bar_width : 0;
  if (used > 0 && used < all) {
    const double part = static_cast<double>(used) / static_cast<double>(all);
    filled = std::clamp<std::size_t>(static_cast<std::size_t>(part * bar_width), 1, bar_width - 1);
  }
  std::string bar;
  for (std::size_t i = 0; i < bar_width; ++i) bar += i < filled ? "█" : "░";
  return bar;
}

std::string with_note(const std::string& text, const Link& link) {
  const std::string note = quoted_note(link.claim().note);
  if (text.empty() || note.empty()) return text + note;
  return fmt::format("{}; {}", text, note);
}

class Frame {
 public:
  Frame(const LiveGraph& live, const TopState& state, std::size_t columns, bool colours)
      : live_(live),
        graph_(live.graph),
        state_(state),
        columns_(columns),
        colours_(colours),
        listed_(listed_primitives(graph_, state.filter)),
        selected_(selected_index(state, graph_, listed_)) {}

  [[nodiscard]] std::size_t list_height() const { return listed_.size() + 1; }  // with the titles

  [[nodiscard]] Lines head() const {
    std::size_t waiting = 0;
    for (const NodeId id : listed_) waiting += graph_.nodes[id].as<PrimitiveNode>().waiting;
    Lines lines;
    if (const auto& stale = live_.stale)
      lines.push_back(coloured(
          Colour::bad, fmt::format("OLD DATA for {}{}", age_of(stale->since, live_.now), after_colon(stale->message))));
    const std::string scope = graph_.home.empty() ? "all namespaces" : "namespace " + graph_.home;
    const char* noun = listed_.size() == 1 ? "primitive" : "primitives";
    lines.push_back(fmt::format("{}: {} {}, {} waiting", scope, listed_.size(), noun, waiting));
    if (!state_.filter.empty()) lines.back() += ", filter " + kube::quoted(state_.filter);
    const std::vector<Finding> alerts = alerts_of(graph_, live_.known_until());
    for (std::size_t i = 0; i < std::min(alerts.size(), max_alerts); ++i)
      lines.push_back(coloured(Colour::bad, "! " + line_of(alerts[i])));
    // Workloads with these causes are in no queue, so the tables would not show them.
    for (const char* reason : {jobs::invalid_request, jobs::start_refused, other_gate_reason}) {
      const auto has_reason = [reason](const Node& node) {
        return node.since && node.cause && node.cause->reason == reason;
      };
      if (const auto first = std::ranges::find_if(graph_.nodes, has_reason); first != graph_.nodes.end())
        lines.push_back(coloured(Colour::attention, "! " + first->cause->message));
    }
    for (const std::string& hidden : graph_.hidden) lines.push_back(coloured(Colour::attention, "! " + hidden));
    lines.emplace_back();
    return lines;
  }

  [[nodiscard]] Lines list(std::size_t height) const {
    if (listed_.empty())
      return {state_.filter.empty() ? "no primitives here; -A is for all namespaces" : "nothing matches the filter"};
    const std::size_t page = std::max<std::size_t>(height, 2) - 1;  // one row is for the titles
    const std::size_t first = selected_ / page * page;
    std::vector<Row> rows = {{"  NAME", "USE", "WAITING", "LONGEST", "STATE"}};
    CellColours cell_colours;
    for (std::size_t i = first; i < listed_.size() && i - first < page; ++i) {
      const Node& node = graph_.nodes[listed_[i]];
      // The key is the row and the column. Column 1 is the usage bar.
      if (colours_) cell_colours[{rows.size(), 1}] = node.is_deadlocked ? Colour::bad : node.tone;
      rows.push_back({(i == selected_ ? "> " : "  ") + short_label(listed_[i]), bar_of(node.as<PrimitiveNode>()),
                      std::to_string(node.as<PrimitiveNode>().waiting), oldest_wait_age(node), state_of(node)});
    }
    Lines lines;
    append(lines, render_table(rows, cell_colours));
    return lines;
  }

  /// The holders get at most half of the rows if the queue needs the rest.
  [[nodiscard]] Lines details(std::size_t height) const {
    if (listed_.empty()) return {};
    const NodeId id = listed_[selected_];
    const Node& node = graph_.nodes[id];
    Lines lines = {""};
    if (state_.shows_why) {
      append_wrapped(lines, as_lines(why_report(graph_, {id}, live_.known_until()), graph_, /*colours=*/false),
                     columns_);
      return lines;
    }
    lines.push_back(graph_.subject(id) + after_colon(state_of(node)));
    const std::size_t free_rows = height - std::min(height, lines.size());
    const std::vector<LinkId> outgoing = graph_.open_links(id);
    const bool is_held = node.kind()->mode == core::Mode::granted;
    const auto outgoing_row = [&](const Link& link) -> Row {
      if (!is_held) return {short_label(link.to), link.message.empty() ? graph_.nodes[link.to].state : link.message};
      const std::string text = graph_.waits(link.to) ? "waits itself" : link.message;
      return {short_label(link.to), std::to_string(link.claim().units), age_of(link.since, live_.now),
              with_note(after_rules(link, text), link)};
    };
    const std::size_t queue_rows = std::min(free_rows, node.queue().size() + table_head);
    const std::size_t outgoing_rows = std::max(free_rows / 2, free_rows - queue_rows);
    Row titles = is_held ? Row{"HELD BY", "UNITS", "AGE", ""} : Row{"WAITS FOR", "", "", ""};
    add_table(lines, std::move(titles), outgoing, outgoing.size(), outgoing_rows, outgoing_row);

    const auto waiter_row = [this](const Link& link) -> Row {
      return {short_label(link.from), link.position() == 0 ? "-" : std::to_string(link.position()),
              age_of(link.since, live_.now), with_note(after_rules(link, graph_.explain_unmet_wait(link)), link)};
    };
    const std::size_t remaining_rows = height - std::min(height, lines.size());
    add_table(lines, {"WAITING", "PLACE", "AGE", "WHY"}, node.queue(), node.as<PrimitiveNode>().waiting, remaining_rows,
              waiter_row);
    return lines;
  }

  [[nodiscard]] std::string help() const {
    if (state_.edits_filter) return fmt::format("filter: {}_", kube::visible(state_.filter));
    return fmt::format("↑↓ choose ({} of {})   / filter   w {}   q quit", std::min(selected_ + 1, listed_.size()),
                       listed_.size(), state_.shows_why ? "queue" : "why");
  }

 private:
  [[nodiscard]] std::string coloured(Colour colour, const std::string& text) const {
    return colours_ ? colourize(text, colour) : text;
  }

  [[nodiscard]] std::string short_label(NodeId id) const {
    constexpr std::size_t min_width = 16;
    return kube::one_line(graph_.label(id), std::max(min_width, columns_ * 2 / 5));
  }

  /// Returns the state, and the reason of the node's problem unless the state already begins with that word
  /// (`shown_phase`).
  [[nodiscard]] static std::string state_of(const Node& node) {
    if (node.is_deadlocked) return node.state + ", deadlock";
    if (!node.cause || node.presence != Node::Presence::exists) return node.state;
    const bool has_grace_period = node.cause->normal_until != kube::WallTime{};
    const bool adds_reason =
        !has_grace_period && !node.cause->reason.empty() && node.cause->reason != node.as<PrimitiveNode>().shown_phase;
    return adds_reason ? node.state + ", " + node.cause->reason : node.state;
  }

  [[nodiscard]] std::string oldest_wait_age(const Node& node) const {
    if (node.queue().empty()) return {};
    const auto since = [this](LinkId id) { return graph_.links[id].since; };
    return age_of(since(std::ranges::min(node.queue(), {}, since)), live_.now);
  }

  template <class RowOf>
  void add_table(Lines& lines, Row titles, std::span<const LinkId> links, std::size_t all, std::size_t height,
                 const RowOf& row_of) const {
    if (all == 0 || height == 0) return;
    const bool fits = all + table_head <= height;  // otherwise it needs the head, at least one link, and "and N more"
    if (!fits && height < table_head + 2) return lines.push_back(fmt::format("{}: {}", titles.front(), all));
    const std::size_t shown = std::min(links.size(), fits ? all : height - table_head - 1);
    std::vector<Row> rows = {std::move(titles)};
    for (const LinkId id : links.first(shown)) rows.push_back(row_of(graph_.links[id]));
    append(lines, "\n" + render_table(rows));
    if (shown < all) lines.push_back(fmt::format("and {} more", all - shown));
  }

  const LiveGraph& live_;
  const Graph& graph_;
  const TopState& state_;
  std::size_t columns_;
  bool colours_;
  std::vector<NodeId> listed_;
  std::size_t selected_;
};

}  // namespace

Lines top_frame(const LiveGraph& live, const TopState& state, const std::optional<Window>& window, bool colours) {
  constexpr std::size_t wide = 1000;    // columns without a window
  constexpr std::size_t min_rows = 12;  // with fewer free rows, the list gets a quarter of them instead of half
  const Frame frame(live, state, window ? window->columns : wide, colours);
  Lines lines = frame.head();
  const auto add = [&lines](const Lines& more) { lines.append_range(more); };
  if (!window) {
    add(frame.list(unlimited));
    add(frame.details(details_without_window));
    return lines;
  }
  const std::size_t body = std::max<std::size_t>(window->rows, 1) - 1;  // the last row is the help
  const std::size_t free_rows = body - std::min(body, lines.size());
  const std::size_t list_rows = state.shows_why || free_rows < min_rows ? free_rows / 4 : free_rows / 2;
  add(frame.list(std::min(frame.list_height(), list_rows)));
  add(frame.details(body - std::min(body, lines.size())));
  lines.resize(body);
  lines.push_back(frame.help());
  for (std::string& line : lines) line = clipped(line, window->columns);
  return lines;
}

std::string clipped(std::string_view line, std::size_t columns) {
  std::string result;
  std::size_t width = 0;
  std::size_t last = 0;       // where the last character that fits begins in `result`
  std::size_t last_size = 0;  // in bytes
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line[i] == '\x1b') {  // a colour sequence has no width, and is kept even after the cut
      const std::size_t end = std::min(line.find('m', i), line.size() - 1);
      result += line.substr(i, end + 1 - i);
      i = end;
      continue;
    }
    if (!continues_character(line[i])) {
      ++width;
      if (width == columns) last = result.size();
    }
    if (width == columns) ++last_size;
    if (width <= columns) result += line[i];
  }
  if (width > columns) result.replace(last, last_size, "…");
  return result;
}

}  // namespace konductor::kondctl
