#include "tests/sim/lagging_leader.hpp"

#include "tests/sim/namespaces.hpp"

#include <nlohmann/json.hpp>

#include <chrono>

namespace konductor::sim {
namespace {

using Json = nlohmann::json;
using std::chrono::milliseconds;
using std::chrono::seconds;

const kube::Resource pods{"", "v1", "pods"};
const kube::NamespacedName holder{"guests", "holder"};  // the claim, and its Pod
const kube::NamespacedName next{Stage::primitive.ns, "next"};

/// Returns whether the ledger counts the holder's place, and no longer names its claim.
bool only_counts_the_place(const Json& primitive) {
  const Json ledger = primitive.value(Json::json_pointer("/status/ledger"), Json::object());
  return !ledger.value("heldElsewhere", Json::array()).empty() && ledger.value("pending", Json::array()).empty();
}

}  // namespace

LaggingLeader::LaggingLeader(std::uint64_t seed) : stage_(seed) {
  create_namespaces(stage_.world, {Stage::primitive.ns, holder.ns});
  stage_.world.api().observe([this](const Commit& commit) { see(commit); });
}

void LaggingLeader::run() {
  stage_.make_primitive({{"allowedNamespaces", all_allowed()}});
  stage_.start();
  stage_.world.after(milliseconds{200}, [this] { make_holder(); });
  stage_.world.after(milliseconds{500}, [this] { stage_.make_claim(next, Json::object()); });
  stage_.run_for(seconds{20});
}

void LaggingLeader::end_pod() {
  stage_.world.command("kubelet", kube::delete_object(pods, holder, {}));
  stage_.run_for(seconds{5});
}

std::string LaggingLeader::phase_of_next() const {
  return phase_of(*stage_.claim(next));
}

void LaggingLeader::see(const Commit& commit) {
  const auto& declared = stage_.kind.declaration;
  stage_.oracle.on_commit(commit);
  stage_.first.on_commit(commit);
  if (!is_lagging_ || commit.resource != declared.claim_resource()) stage_.second.on_commit(commit);
  if (!has_taken_over_ && commit.resource == declared.primitive_resource() && only_counts_the_place(*commit.after)) {
    has_taken_over_ = true;
    stage_.world.after(milliseconds{50}, [this] { take_over(); });  // by then the second has this ledger
  }
}

void LaggingLeader::make_holder() {
  const Json pod{{"apiVersion", "v1"}, {"kind", "Pod"}, {"metadata", {{"name", holder.name}}}};
  stage_.world.command("kubelet", kube::create(pods, holder.ns, pod));
  const std::string uid = text_in(*stage_.world.api().find(pods, holder), "metadata", "uid");
  stage_.make_claim(holder, {{"namespace", Stage::primitive.ns}, {"pod", {{"name", holder.name}, {"uid", uid}}}});
}

void LaggingLeader::take_over() {
  stage_.first.crash();
  stage_.second.lead(true);
  // A question about the namespace would have been answered by then. The list comes after 100 ms.
  stage_.world.after(milliseconds{50}, [this] { delete_namespace(); });
}

void LaggingLeader::delete_namespace() {
  stage_.world.command("user", kube::delete_object(namespaces, {"", holder.ns}, {}));
  stage_.world.api().clean_namespace(holder.ns, false);
  is_lagging_ = false;
}

}  // namespace konductor::sim
