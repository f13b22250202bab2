#include "tests/sim/store_move.hpp"

#include "tests/sim/stage.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <functional>

namespace konductor::sim {
namespace {

void add_claims(Stage& stage, const std::string& prefix) {
  for (int number = 0; number < 8; ++number)
    stage.make_claim({Stage::primitive.ns, prefix + std::to_string(number)}, nlohmann::json::object());
}

void delete_claim_of(Stage& stage, const nlohmann::json& claim) {
  stage.world.command("user", kube::delete_object(stage.kind.declaration.claim_resource(),
                                                  {Stage::primitive.ns, text_in(claim, "metadata", "name")}, {}));
}

/// Lets holders release now and then, until `is_over` or for five minutes.
void release_holders_until(Stage& stage, const std::function<bool()>& is_over) {
  World& world = stage.world;
  for (int second = 0; second < 300 && !is_over(); ++second) {
    for (const ObjectPtr& claim : world.api().objects(stage.kind.declaration.claim_resource()))
      if (is_held_phase(phase_of(*claim)) && world.rng().chance(400)) delete_claim_of(stage, *claim);
    for (const Duration end = world.elapsed() + std::chrono::seconds{1}; !is_over() && world.step(end);) {
    }
  }
}

}  // namespace

std::vector<std::string> play_store_move(std::uint64_t seed) {
  Stage stage(seed);
  ApiModel& api = stage.world.api();
  Rng& rng = stage.world.rng();
  const kube::Resource claims = stage.kind.declaration.claim_resource();
  api.observe([&stage](const Commit& commit) {
    stage.oracle.on_commit(commit);
    stage.first.on_commit(commit);
    stage.second.on_commit(commit);
  });
  if (rng.chance(500)) api.use_large_revisions(false);
  stage.make_primitive(stage.kind.primitive_spec(2));
  add_claims(stage, "before-");
  stage.start();
  const auto last_write = api.revision() + static_cast<std::uint64_t>(rng.between(1, 28));
  release_holders_until(stage, [&] { return api.revision() >= last_write; });

  stage.first.crash();
  stage.second.crash();
  stage.run_for(std::chrono::seconds{1});  // their last requests arrive
  if (rng.chance(300))
    for (const ObjectPtr& claim : api.objects(claims)) delete_claim_of(stage, *claim);
  api.move_to_empty_store();

  add_claims(stage, "after-");
  stage.world.faults() = {.request_lost = 20, .answer_lost = 40, .late_commit = 20, .slow = 200, .watch_stalled = 100};
  stage.second.lead(true);
  stage.start();
  release_holders_until(stage, [&] { return api.objects(claims).empty(); });
  if (!api.objects(claims).empty()) stage.oracle.report("claims still wait five minutes after the move");
  return stage.oracle.violations();
}

}  // namespace konductor::sim
