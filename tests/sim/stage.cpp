#include "tests/sim/stage.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::sim {
namespace {

using Json = nlohmann::json;

void ignore(const SimOperator::Knowledge& /*knowledge*/) {}

Json manifest(const std::string& kind, const std::string& name, Json spec) {
  return {{"apiVersion", "sync.konductor.io/v1"},
          {"kind", kind},
          {"metadata", {{"name", name}}},
          {"spec", std::move(spec)}};
}

}  // namespace

Stage::Stage(std::uint64_t seed)
    : world(seed),
      oracle(world.api(), kind),
      first(world, 0, kind.declaration, ignore),
      second(world, 1, kind.declaration, ignore) {
  world.serve(kind.declaration, {});
}

void Stage::start() {
  first.lead(true);
  first.start();
  second.start();
}

void Stage::run_for(Duration time) {
  for (const Duration end = world.elapsed() + time; world.step(end);) {
  }
}

ObjectPtr Stage::make_primitive(const Json& more) {
  const auto& declared = kind.declaration;
  Json spec = kind.primitive_spec(1);
  spec["ttl"] = "10m";
  spec.merge_patch(more);
  world.command("user", kube::create(declared.primitive_resource(), primitive.ns,
                                     manifest(declared.names.kind, primitive.name, std::move(spec))));
  return world.api().find(declared.primitive_resource(), primitive);
}

void Stage::make_claim(const kube::NamespacedName& name, const Json& more) {
  const auto& declared = kind.declaration;
  Json spec = kind.claim_spec(1, 0);
  spec[declared.primitive_field] = primitive.name;
  spec.merge_patch(more);
  world.command("user", kube::create(declared.claim_resource(), name.ns,
                                     manifest(declared.claim.kind, name.name, std::move(spec))));
}

ObjectPtr Stage::claim(const kube::NamespacedName& name) const {
  return world.api().find(kind.declaration.claim_resource(), name);
}

}  // namespace konductor::sim
