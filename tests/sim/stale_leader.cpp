#include "tests/sim/stale_leader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <string_view>

namespace konductor::sim {
namespace {

using Json = nlohmann::json;
using std::chrono::milliseconds;
using std::chrono::seconds;

bool is_pending(const ObjectPtr& primitive, std::string_view claim) {
  const Json pending = primitive->value(Json::json_pointer("/status/ledger/pending"), Json::array());
  return std::any_of(pending.begin(), pending.end(), [&](const Json& entry) { return entry.at("claim") == claim; });
}

}  // namespace

StaleLeader::StaleLeader(std::uint64_t seed, Early early) : early_(early), stage_(seed) {
  stage_.world.api().observe([this](const Commit& commit) { see(commit); });
}

void StaleLeader::run() {
  first_life_ = stage_.make_primitive(Json::object());
  stage_.start();
  if (early_ == Early::after_a_holder) {
    stage_.world.after(milliseconds{50}, [this] { make_claim("holder", 0); });
    stage_.world.after(milliseconds{600}, [this] { release("holder"); });
  }
  // Where the clock goes back: not in the primitive's own second, in which it would be marked.
  const auto arrives = milliseconds{early_ == Early::newer_by_time ? 1500 : 100};
  stage_.world.after(arrives, [this] { make_claim("early", 0); });
  run_for(seconds{20});
}

void StaleLeader::release(const std::string& claim) {
  stage_.world.command("user",
                       kube::delete_object(stage_.kind.declaration.claim_resource(), {Stage::primitive.ns, claim}, {}));
}

ObjectPtr StaleLeader::claim(const std::string& name) const {
  return stage_.claim({Stage::primitive.ns, name});
}

void StaleLeader::see(const Commit& commit) {
  stage_.oracle.on_commit(commit);
  stage_.first.on_commit(commit);
  stage_.second.on_commit(commit);
  const bool primitive = commit.resource == stage_.kind.declaration.primitive_resource() && commit.after;
  if (primitive && !recorded_ && is_pending(commit.after, Stage::primitive.ns + "/early")) {
    // Before the answer comes: it tells only when it runs again, and before it hears of anything else.
    recorded_ = true;
    stage_.first.pause(seconds{10});
    stage_.world.after(milliseconds{1}, [this] { begin_second_life(); });
  }
  if (commit.object.name == "urgent" && commit.after && phase_of(*commit.after) == "Granted") {
    stage_.world.after(milliseconds{0}, [this] { stage_.first.go_on(); });
  }
}

void StaleLeader::begin_second_life() {
  if (early_ == Early::newer_by_time) stage_.world.jump_server_clock(-seconds{5});
  stage_.world.command("user", kube::delete_object(stage_.kind.declaration.primitive_resource(), Stage::primitive, {}));
  second_life_ = stage_.make_primitive(Json::object());
  make_claim("urgent", 1);
  // Once it has seen the new life, and so knows nothing of what was recorded in the former.
  stage_.world.after(milliseconds{50}, [this] { stage_.second.lead(true); });
}

void StaleLeader::make_claim(const std::string& name, std::int64_t priority) {
  stage_.make_claim({Stage::primitive.ns, name}, {{"priority", priority}});
}

}  // namespace konductor::sim
