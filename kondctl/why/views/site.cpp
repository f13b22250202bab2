#include "kondctl/why/views/site.hpp"

#include "kondctl/protocol/create/holder_note.hpp"
#include "kondctl/why/views/why_report.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <set>
#include <utility>

// The site has three routes below /SECRET/:
// - `state?since=VERSION` returns the nodes of the wait-for graph that have changed since that version.
// - `why?id=ID` returns the report of `kondctl why` about one node, as JSON, or 410 if the node is gone.
// - Every other name is a file of the page, which the build has embedded in the program.

namespace konductor::kondctl {
namespace {

using Pair = std::pair<std::string_view, std::string_view>;

constexpr Pair files[] = {
#include "dashboard_files.inc"
};
constexpr std::array<Pair, 4> content_types{{{".html", "text/html; charset=utf-8"},
                                             {".css", "text/css; charset=utf-8"},
                                             {".js", "text/javascript; charset=utf-8"},
                                             {".svg", "image/svg+xml"}}};
constexpr const char* json_type = "application/json";

/// Checks the Host header. Any port is accepted, because `ssh -L` may forward a different one.
bool is_loopback(std::string_view header) {
  const std::size_t colon = header.rfind(':');
  const bool has_port =
      colon != std::string_view::npos && std::ranges::all_of(header.substr(colon + 1), kube::is_digit);
  const std::string host = kube::in_lower_case(has_port ? header.substr(0, colon) : header);
  return host == "127.0.0.1" || host == "localhost" || host == "[::1]";
}

/// Compares in constant time.
bool is_secret(std::string_view given, std::string_view secret) {
  if (given.size() != secret.size()) return false;
  unsigned differences = 0;
  for (std::size_t i = 0; i < secret.size(); ++i) differences |= static_cast<unsigned char>(given[i] ^ secret[i]);
  return differences == 0;
}

std::string value_in(std::string_view query, const std::string& name) {
  if (!query.starts_with(name + "=")) return {};
  query = query.substr(0, query.find('&')).substr(name.size() + 1);
  std::string value;
  for (std::size_t i = 0; i < query.size(); ++i) {
    unsigned char byte = 0;
    const char* digits = query.data() + i + 1;
    const bool is_escape = query[i] == '%' && i + 2 < query.size() &&
                           std::from_chars(digits, digits + 2, byte, /*base=*/16).ptr == digits + 2;
    if (is_escape) {
      value += static_cast<char>(byte);
      i += 2;
    } else {
      value += query[i] == '+' ? ' ' : query[i];
    }
  }
  return value;
}

bool mentions(const ChainLine& line, const std::string& text) {
  return line.text.contains(text) ||
         std::ranges::any_of(line.children, [&](const ChainLine& child) { return mentions(child, text); });
}

/// Lists the notes that the chain quotes, so that the page can show them without their escapes.
nlohmann::json notes_in(const ChainLine& chain, const Graph& graph) {
  nlohmann::json notes = nlohmann::json::array();
  std::set<std::string_view> seen;
  for (const Link& link : graph.links) {
    const std::string& note = link.claim().note;
    if (!seen.insert(note).second) continue;
    if (const std::string quoted = quoted_note(note); !quoted.empty() && mentions(chain, quoted))
      notes.push_back({{"quoted", quoted}, {"text", printable_note(note)}});
  }
  return notes;
}

SiteResponse why(const std::string& id, const LiveGraph& live) {
  const Graph& graph = live.graph;
  const auto node = graph.ids.find(id);
  if (node == graph.ids.end()) return {410, "this object is gone\n"};
  const WhyReport found = why_report(graph, {node->second}, live.known_until());
  nlohmann::json report = as_json(found, graph);
  report["notes"] = notes_in(found.chain, graph);
  return {200, report.dump(/*indent=*/-1, ' ', /*ensure_ascii=*/false, nlohmann::json::error_handler_t::replace),
          json_type};
}

SiteResponse file(std::string_view name) {
  const auto* found = std::ranges::find(files, name, &Pair::first);
  if (found == std::end(files)) return {404, "not found\n"};
  // Each embedded file has one of the extensions in content_types.
  const auto* type = std::ranges::find(content_types, name.substr(name.rfind('.')), &Pair::first);
  return {200, std::string(found->second), std::string(type->second)};
}

}  // namespace

SiteResponse site_response(const SiteRequest& request, std::string_view secret, const Feed& feed,
                           const LiveGraph& live) {
  if (!is_loopback(request.host)) return {403, "open this page as 127.0.0.1 or localhost\n"};
  const std::size_t slash = request.path.find('/', 1);
  if (slash == std::string_view::npos || !is_secret(request.path.substr(1, slash - 1), secret))
    return {404, "open the whole address that `kondctl dashboard` has printed, with the slash at its end\n"};
  const std::string_view name = request.path.substr(slash + 1);
  if (name == "why") return why(value_in(request.query, "id"), live);
  if (name != "state") return file(name.empty() ? "index.html" : name);
  const std::string digits = value_in(request.query, "since");
  std::uint64_t since = 0;  // stays 0, for all nodes, if it is no number
  std::from_chars(digits.data(), digits.data() + digits.size(), since);
  return {200, feed.changes(since, live), json_type};
}

}  // namespace konductor::kondctl
