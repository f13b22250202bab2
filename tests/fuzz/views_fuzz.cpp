#include "fuzz/fuzz.hpp"
#include "fuzz/semaphore_kind.hpp"
#include "jobs/workloads/workload_table.hpp"
#include "kondctl/why/graph/build.hpp"
#include "kondctl/why/graph/lookup.hpp"
#include "kondctl/why/views/site.hpp"
#include "kondctl/why/views/top_frame.hpp"
#include "kondctl/why/views/waiting_list.hpp"
#include "kondctl/why/views/why_report.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <string>
#include <vector>

namespace {

using namespace konductor;
using namespace konductor::kondctl;
using fuzz::expect;
using Event = kube::ViewEvent::Kind;

const kube::WallTime now{std::chrono::hours{500'000}};

void expect_visible(const std::string& text) {
  for (const std::string& line : fuzz::split(text)) expect(kube::visible(line) == line, "others' text stays text");
}

/// Each object has its plural in the member `of`.
Inventory inventory_of(const std::vector<std::string>& lines, const Catalogue& catalogue) {
  const auto sources = initial_sources(catalogue, {}, "system", PodDetail::whole);
  Inventory inventory(catalogue, {}, sources);
  for (const Source& source : sources) inventory.apply(source, {Event::begin, {}, {}, {}}, now);
  for (const std::string& line : lines) {
    const auto object = std::make_shared<const nlohmann::json>(kube::parse_without_managed_fields(line));
    // The API server accepts no other names.
    if (!kube::is_dns_subdomain(kube::text_at(*object, "metadata.name")) ||
        !kube::is_dns_subdomain(kube::text_at(*object, "metadata.namespace")))
      continue;
    for (const Source& source : sources)
      if (kube::text_at(*object, "of") == source.resource.plural)
        inventory.apply(source, {Event::apply, object, {}, {}}, now);
  }
  for (const Source& source : sources) inventory.apply(source, {Event::synced, {}, {}, {}}, now);
  return inventory;
}

}  // namespace

/// The first line is what a user types: a question, keys, and a request. Each other line is an object.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::vector<std::string> lines = fuzz::split(fuzz::text_of(data, size));
  if (lines.empty()) return 0;
  const std::string& typed = lines.front();
  const Catalogue catalogue{{&fuzz::semaphore_kind(), 1}, jobs::default_types()};
  const Inventory inventory = inventory_of(lines, catalogue);
  Graph graph = build_graph(inventory, Workers::all, now);
  const std::optional<Staleness> fresh;
  const LiveGraph picture{graph, fresh, now};

  for (NodeId id = 0; id < graph.nodes.size(); ++id)
    expect_visible(as_text(why_report(graph, {id}, now), graph, false));
  expect_visible(as_table(find_waiting(graph, {}), graph, now));
  TopState state;
  for (const Key key : parse_keys(typed)) state = apply_key(std::move(state), key, graph, 3);
  for (const std::string& line : top_frame(picture, state, Window{20, 60}, false)) expect_visible(line);

  Feed feed("server");
  feed.update(graph, {inventory, now});
  expect(nlohmann::json::accept(feed.changes(0, picture)), "the state is JSON");
  const bool has_secret = typed.starts_with("/secret/");
  expect(!typed.starts_with('/') || has_secret ||
             site_response({"localhost", typed, typed}, "secret", feed, picture).status == 404,
         "nothing without the secret");
  static_cast<void>(site_response({typed, "/secret/why", typed}, "secret", feed, picture));
  static_cast<void>(site_response({"localhost", "/secret/why", typed}, "secret", feed, picture));

  if (const auto question = parse_object_query(typed, "team", catalogue))
    if (const auto subject = find_subject(graph, *question, inventory))
      expect_visible(as_text(why_report(graph, *subject, now), graph, false));
  return 0;
}
