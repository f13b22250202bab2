#include "kondctl/why/views/top_state.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr std::size_t max_filter_bytes = 256;

using Sequence = std::pair<std::string_view, Key::Kind>;
/// What follows "ESC [" or "ESC O", in xterm, tmux, rxvt and the Linux console.
constexpr std::array<Sequence, 10> sequences{{
    {"A", Key::Kind::up},
    {"B", Key::Kind::down},
    {"5~", Key::Kind::page_up},
    {"6~", Key::Kind::page_down},
    {"H", Key::Kind::home},
    {"1~", Key::Kind::home},
    {"7~", Key::Kind::home},
    {"F", Key::Kind::end},
    {"4~", Key::Kind::end},
    {"8~", Key::Kind::end},
}};

/// Takes parameters up to the final byte of a control sequence (ECMA-48, 5.4).
std::string_view take_sequence(std::string_view& bytes) {
  const auto final_byte = std::ranges::find_if(bytes, [](char c) { return c >= '@' && c <= '~'; });
  const std::string_view sequence = bytes.substr(0, static_cast<std::size_t>(final_byte - bytes.begin()) + 1);
  bytes.remove_prefix(sequence.size());
  return sequence;
}

/// `wanted` is in lower case.
bool matches(const Graph& graph, const Node& node, const std::string& wanted) {
  const auto has_text = [&](const Node& candidate) {
    const ObjectRef& ref = candidate.ref;
    return kube::in_lower_case(ref.type + "/" + ref.name + " " + id_of(ref)).contains(wanted);
  };
  return wanted.empty() || has_text(node) ||
         std::ranges::any_of(node.links, [&](LinkId id) { return has_text(graph.nodes[graph.links[id].to]); }) ||
         std::ranges::any_of(node.queue(), [&](LinkId id) { return has_text(graph.nodes[graph.links[id].from]); });
}

void edit_filter(TopState& state, Key key) {
  std::string& filter = state.filter;
  if (key.kind == Key::Kind::enter || key.kind == Key::Kind::escape) state.edits_filter = false;
  if (key.kind == Key::Kind::escape) filter.clear();
  if (key.kind == Key::Kind::text && filter.size() < max_filter_bytes) filter += key.byte;
  // cut_text() cuts between characters, so this removes a whole UTF-8 character.
  if (key.kind == Key::Kind::backspace && !filter.empty()) filter = kube::cut_text(filter, filter.size() - 1);
}

/// Returns the index that a key moves the selection to. It may be past the end of the list.
std::size_t moved(std::size_t index, Key key, std::size_t page, std::size_t count) {
  if (key.kind == Key::Kind::up || key.byte == 'k') return index - std::min<std::size_t>(index, 1);
  if (key.kind == Key::Kind::down || key.byte == 'j') return index + 1;
  if (key.kind == Key::Kind::page_up) return index - std::min(index, page);
  if (key.kind == Key::Kind::page_down) return index + page;
  if (key.kind == Key::Kind::home) return 0;
  return key.kind == Key::Kind::end ? count : index;
}

}  // namespace

std::vector<Key> parse_keys(std::string_view bytes) {
  std::vector<Key> keys;
  while (!bytes.empty()) {
    if (bytes.starts_with("\x1b[") || bytes.starts_with("\x1bO")) {
      bytes.remove_prefix(2);
      const auto* known = std::ranges::find(sequences, take_sequence(bytes), &Sequence::first);
      if (known != sequences.end()) keys.push_back({known->second});
      continue;
    }
    const char byte = bytes.front();
    bytes.remove_prefix(1);
    if (byte == '\x1b') keys.push_back({Key::Kind::escape});
    if (byte == '\r' || byte == '\n') keys.push_back({Key::Kind::enter});
    if (byte == '\x7f' || byte == '\b') keys.push_back({Key::Kind::backspace});
    if (static_cast<unsigned char>(byte) >= ' ' && byte != '\x7f') keys.push_back({Key::Kind::text, byte});
  }
  return keys;
}

std::vector<NodeId> listed_primitives(const Graph& graph, const std::string& filter) {
  const std::string wanted = kube::in_lower_case(kube::trimmed(filter));
  std::vector<NodeId> listed;
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    const Node& node = graph.nodes[id];
    if (node.is<PrimitiveNode>() && graph.concerns_home(id) && matches(graph, node, wanted)) listed.push_back(id);
  }
  const auto priority = [&graph](NodeId id) {
    const Node& node = graph.nodes[id];
    const auto& primitive = node.as<PrimitiveNode>();
    return std::tuple(node.is_deadlocked, node.tone == Colour::bad && primitive.waiting > 0, primitive.waiting,
                      !node.is_done && primitive.used > 0);
  };
  std::ranges::stable_sort(listed, std::greater{}, priority);
  return listed;
}

std::size_t selected_index(const TopState& state, const Graph& graph, const std::vector<NodeId>& listed) {
  const auto found = std::ranges::find(listed, state.selected,
                                       [&graph](NodeId id) -> const std::string& { return graph.nodes[id].id; });
  return found == listed.end() ? 0 : static_cast<std::size_t>(found - listed.begin());
}

TopState apply_key(TopState state, Key key, const Graph& graph, std::size_t page) {
  const bool is_for_text = key.kind == Key::Kind::text || key.kind == Key::Kind::enter ||
                           key.kind == Key::Kind::escape || key.kind == Key::Kind::backspace;
  if (state.edits_filter && is_for_text) {
    edit_filter(state, key);
    return state;
  }
  const std::vector<NodeId> listed = listed_primitives(graph, state.filter);
  if (!listed.empty()) {
    const std::size_t index = moved(selected_index(state, graph, listed), key, page, listed.size());
    state.selected = graph.nodes[listed[std::min(index, listed.size() - 1)]].id;
  }
  if (key.byte == 'q') state.quits = true;
  if (key.byte == '/') state.edits_filter = true;
  if (key.byte == 'w' || key.kind == Key::Kind::enter) state.shows_why = !state.shows_why;
  if (key.kind == Key::Kind::escape) {
    if (!state.shows_why) state.filter.clear();
    state.shows_why = false;
  }
  return state;
}

}  // namespace konductor::kondctl
