// Who uses a primitive, also from other namespaces.
#include "kube/values/json_fields.hpp"
#include "tests/sim/oracle.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iterator>

namespace konductor::sim {
namespace {

using Json = nlohmann::json;

std::string namespace_of(const Json& claim) {
  return claim.at("metadata").at("namespace").get<std::string>();
}

// For what Namespaces::draw_allowed() returns. Stated a second time, without a look at the operator's selectors.
bool is_allowed(const Json& spec, const std::string& ns) {
  static const Json::json_pointer from("/allowedNamespaces/from");
  static const Json::json_pointer names("/allowedNamespaces/selector/matchExpressions/0/values");
  const std::string whom = spec.value(from, "Same");
  if (whom != "Selector") return whom == "All";
  const Json& listed = spec.at(names);
  return std::find(listed.begin(), listed.end(), ns) != listed.end();
}

}  // namespace

std::vector<Holding> Oracle::held(const kube::NamespacedName& primitive) const {
  std::vector<Holding> held;
  for (const ObjectPtr& claim : model_.objects(kind_.declaration.claim_resource())) {
    if (!is_held_phase(phase_of(*claim)) || primitive_of(*claim) != primitive) continue;
    held.push_back({kube::text_at(*claim, "metadata.uid"), kube::integer_at(*claim, "status.units").value_or(1), claim,
                    text_in(*claim, "status", "given")});
  }
  return held;
}

std::vector<Holding> Oracle::working(const kube::NamespacedName& primitive) const {
  std::vector<Holding> all = held(primitive);
  const auto found = left_behind_.find(primitive);
  if (found == left_behind_.end()) return all;
  std::ranges::copy_if(found->second, std::back_inserter(all),
                       [this](const Holding& one) { return !pod_is_dead(*one.claim); });
  return all;
}

std::size_t Oracle::left_behind() const {
  std::size_t count = 0;
  for (const auto& [primitive, all] : left_behind_) count += all.size();
  return count;
}

std::vector<ObjectPtr> Oracle::waiting(const kube::NamespacedName& primitive) const {
  std::vector<ObjectPtr> waiting;
  for (const ObjectPtr& claim : model_.objects(kind_.declaration.claim_resource())) {
    if (phase_of(*claim) == "Pending" && primitive_of(*claim) == primitive) waiting.push_back(claim);
  }
  return waiting;
}

void Oracle::check_access(const Commit& commit, const std::vector<Json>& added) {
  for (const Json& entry : added) {
    const std::string key = entry.at("claim").get<std::string>();
    const std::string ns = key.substr(0, key.find('/'));
    if (ns != commit.object.ns && !is_allowed(commit.after->at("spec"), ns))
      violated(commit, "grants to a namespace that is not allowed: " + entry.dump());
  }
}

bool Oracle::was_shut_out(const Json& claim) {
  const kube::NamespacedName primitive = primitive_of(claim);
  const std::string ns = namespace_of(claim);
  if (ns == primitive.ns) return false;
  const std::uint64_t asked = created_at_[kube::text_at(claim, "metadata.uid")];
  const auto& specs = histories_[primitive].specs;
  for (auto one = specs.rbegin(); one != specs.rend(); ++one) {
    if (!is_allowed((*one)->at("spec"), ns)) return true;
    const bool was_in_force = std::stoull(text_in(**one, "metadata", "resourceVersion")) <= asked;
    if (was_in_force) return false;
  }
  return true;  // there was no primitive when it asked
}

}  // namespace konductor::sim
