#include "tests/sim/namespaces.hpp"

#include "tests/sim/sim_elector.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iterator>

namespace konductor::sim {
namespace {

using Json = nlohmann::json;
using std::chrono::milliseconds;
using std::chrono::seconds;

const kube::Resource pods_there{"", "v1", "pods"};
constexpr const char* name_label = "kubernetes.io/metadata.name";  // the API server sets it on each Namespace
constexpr Duration longest_end = seconds{20};                      // a Pod ends at most so long after it was asked to

}  // namespace

Namespaces::Namespaces(World& world, const Clients& clients, int others, std::uint64_t seed)
    : world_(world), clients_(clients), rng_(seed ^ 0x6e616d657370ULL) {
  for (int i = 0; i < others; ++i) others_.push_back("guests-" + std::to_string(i));
  pods_first_ = rng_.chance(250);
}

void Namespaces::create(const std::string& of_primitive) {
  if (others_.empty()) return;
  std::vector<std::string> all = others_;
  all.push_back(of_primitive);
  all.push_back(lease_name().ns);
  create_namespaces(world_, all);
}

std::string Namespaces::draw_home() {
  if (others_.empty() || rng_.chance(350)) return {};
  return others_.at(static_cast<std::size_t>(rng_.between(0, std::ssize(others_) - 1)));
}

bool Namespaces::is_open(const std::string& ns) const {
  if (others_.empty()) return true;
  const ObjectPtr found = world_.api().find(namespaces, {"", ns});
  return found && !found->at("metadata").contains("deletionTimestamp");
}

Json Namespaces::draw_allowed(Rng& rng) const {
  if (rng.chance(250)) return all_allowed();
  Json names = Json::array();
  for (const std::string& name : others_) {
    if (rng.chance(500)) names.push_back(name);
  }
  if (names.empty()) return {{"from", "Same"}, {"selector", nullptr}};
  const Json one_of_them = {{"key", name_label}, {"operator", "In"}, {"values", names}};
  return {{"from", "Selector"}, {"selector", {{"matchExpressions", Json::array({one_of_them})}}}};
}

// The claims go at once or after the Pods. Each Pod works until its own end.
void Namespaces::delete_one(Rng& rng) {
  std::vector<std::string> left;
  std::ranges::copy_if(others_, std::back_inserter(left), [this](const std::string& ns) { return is_open(ns); });
  if (left.empty()) return;
  // Mostly one in which a Pod holds: only its place can be given away too early.
  std::vector<std::string> held;
  std::ranges::copy_if(left, std::back_inserter(held), [this](const std::string& ns) {
    return std::ranges::any_of(clients_,
                               [&ns](const auto& one) { return one->home() == ns && one->has_pod() && one->holds(); });
  });
  if (held.empty() && rng.chance(800)) return;
  const auto& among = held.empty() || rng.chance(200) ? left : held;
  const std::string ns = among.at(static_cast<std::size_t>(rng.between(0, std::ssize(among) - 1)));
  ++deleted_;
  world_.command("user", kube::delete_object(namespaces, {"", ns}, {}));
  world_.after(rng.between(milliseconds{1}, seconds{2}), [this, ns] { world_.api().clean_namespace(ns, pods_first_); });
  for (const auto& client : clients_) {
    if (client->home() != ns) continue;
    world_.after(rng.between(milliseconds{1}, longest_end), [one = client.get()] { one->lose_pod(false); });
  }
  world_.after(longest_end, [this, ns] { finish(ns); });
}

void Namespaces::finish(const std::string& ns) {
  // Some clients have left their Pods behind.
  for (const ObjectPtr& pod : world_.api().objects(pods_there)) {
    const Json& metadata = pod->at("metadata");
    if (metadata.at("namespace") == ns)
      world_.command("kubelet", kube::delete_object(pods_there, {ns, metadata.at("name")}, {}));
  }
  world_.api().clean_namespace(ns, pods_first_);
  // Those outside of Pods have nothing left to ask for.
  for (const auto& client : clients_) {
    if (client->home() == ns) client->leave();
  }
}

void create_namespaces(World& world, const std::vector<std::string>& names) {
  world.api().serve({.resource = namespaces, .kind = "Namespace", .namespaced = false, .selectable = {}, .rules = {}});
  for (const std::string& name : names) {
    const Json metadata = {{"name", name}, {"labels", {{name_label, name}}}};
    world.command("user",
                  kube::create(namespaces, "", {{"apiVersion", "v1"}, {"kind", "Namespace"}, {"metadata", metadata}}));
  }
}

Json all_allowed() {
  return {{"from", "All"}, {"selector", nullptr}};
}

}  // namespace konductor::sim
