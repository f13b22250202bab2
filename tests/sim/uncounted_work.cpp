#include "tests/sim/uncounted_work.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <set>
#include <utility>

namespace konductor::sim {

void UncountedWork::on_claim(const Commit& commit) {
  if (!commit.before || !kind_.offers_lifetime() || kind_.consumes()) return;
  const nlohmann::json& claim = *commit.before;
  if (!commit.after) {
    if (!commit.actor.starts_with("operator")) expired_.erase(uid_of(claim));
  } else if (is_held_phase(phase_of(claim)) && reason_of(*commit.after) == "TTLExpired" &&
             claim.at("spec").contains("pod") && text_in(claim, "spec", "lifetime") != "TTL") {
    expired_.emplace(uid_of(claim), commit.after);
  }
}

std::string UncountedWork::why_wrong(const nlohmann::json& primitive) const {
  constexpr std::size_t most_named = 5;
  std::set<std::string> running;
  for (const auto& [uid, claim] : expired_)
    if (!oracle_.pod_is_dead(*claim))
      running.insert(kube::text_at(*claim, "metadata.namespace") + "/" + kube::text_at(*claim, "spec.pod.name"));
  const auto* condition = kube::condition_of(primitive, "HolderExpired");
  const bool is_true = condition != nullptr && kube::text_at(*condition, "status") == "True";
  const std::string said = is_true ? kube::text_at(*condition, "message") : std::string{};
  if (running.empty()) return is_true ? "no Pod runs after its claim has expired, but the object says: " + said : "";
  const auto says = [&said](const std::string& part) { return said.contains(part); };
  if (running.size() > most_named && says(" and " + std::to_string(running.size() - most_named) + " more")) return {};
  for (const std::string& pod : running)
    if (!says(pod + " ") && !says(pod + ","))
      return pod + " runs after its claim has expired, and the object is silent";
  return {};
}

void UncountedWork::look(const kube::NamespacedName& primitive) {
  constexpr Duration bound = std::chrono::seconds{5};
  const ObjectPtr object = world_.api().find(kind_.primitive_resource(), primitive);
  const std::string wrong = object ? why_wrong(*object) : std::string{};
  if (std::exchange(wrong_, wrong) != wrong) wrong_since_ = world_.elapsed();
  if (!wrong.empty() && world_.elapsed() - wrong_since_ > bound) oracle_.report(wrong);
}

}  // namespace konductor::sim
