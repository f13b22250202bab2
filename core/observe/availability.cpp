#include "core/observe/availability.hpp"

#include "core/model/identity.hpp"
#include "core/model/primitive.hpp"
#include "core/model/readiness.hpp"
#include "core/model/reasons.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <memory>

namespace konductor::core {
namespace {

std::string cached_text(const CachedObject& object, const char* field) {
  const auto found = object.values.find(field);
  return found == object.values.end() ? "{}" : found->second;
}

std::optional<std::string> find_awaited_value_problem(const AwaitableKind& kind, const std::string& value) {
  if (value.empty()) return std::nullopt;
  if (kind.facts.value_word.empty()) return "this kind takes no value";
  if (!kind.has_identity) return std::nullopt;
  if (const auto problem = find_expansion_problem(value))
    return fmt::format("the {} {}", kind.facts.value_word, *problem);
  return std::nullopt;
}

Result<Facts> ask_kind(const AwaitableKind& kind, const kube::NamespacedName& name, const CachedObject& object,
                       std::string_view value, std::int64_t now) {
  using nlohmann::json;
  const std::string status = cached_text(object, "status");
  // The cache has no resourceVersion, and the plugin does not see one, so "1" is only a placeholder.
  json whole = {
      {"metadata", {{"namespace", name.ns}, {"name", name.name}, {"uid", object.uid}, {"resourceVersion", "1"}}}};
  for (const char* field : availability_fields)
    kube::set_path(whole, field, json::parse(cached_text(object, field), nullptr, /*allow_exceptions=*/false));
  const auto primitive = parse_primitive(std::make_shared<const json>(std::move(whole)));
  if (!primitive) return std::unexpected(primitive.error());
  auto facts = kind.facts.describe(
      {observation_of(*primitive, kube::WallTime{kube::Duration{now}}), /*has_claims=*/false, status, value});
  // A plugin knows nothing of a pause.
  if (facts && facts->availability.answer == Availability::Answer::available && says_true(*primitive, paused_condition))
    facts->availability = {Availability::Answer::not_yet, "it is paused"};
  // The status of a primitive that is not ready may be stale, so such a primitive never counts as available.
  const json* ready = kube::condition_of(*primitive->object, "Ready");
  if (!facts || ready == nullptr || kube::text_at(*ready, "status") != "False") return facts;
  const auto answer = facts->availability.answer;
  if (answer == Availability::Answer::available || answer == Availability::Answer::not_yet)
    facts->availability = {Availability::Answer::not_yet, "it is not ready: " + kube::text_at(*ready, "reason")};
  return facts;
}

}  // namespace

std::vector<AwaitableKind> awaitable_kinds(std::span<const KindDeclaration> kinds) {
  std::vector<AwaitableKind> all;
  for (const auto& kind : kinds) all.push_back({kind.primitive_resource(), kind.facts, !kind.identity_field.empty()});
  return all;
}

void add_availability(ObservedObject& shown, const AwaitableKind& kind, const std::string& ns,
                      const CachedObject& object, const std::string& value, std::int64_t now) {
  using Answer = Availability::Answer;
  constexpr std::int64_t retry_after_us = 1'000'000;
  shown.phases = kind.facts.phases;
  if (!kind.facts.describe) {
    shown.availability = {Answer::not_stated};
    return;
  }
  if (auto problem = find_awaited_value_problem(kind, value)) {
    shown.availability = {Answer::wrong_value, std::move(*problem)};
    return;
  }
  auto facts = ask_kind(kind, {ns, shown.name}, object, kind.has_identity ? stored_text(value) : value, now);
  if (!facts) {
    shown.availability = {Answer::no_answer, facts.error().detail};
    if (facts.error().code == Errc::unavailable) shown.changes_at = now + retry_after_us;
    return;
  }
  shown.availability = std::move(facts->availability);
  shown.changes_at = facts->changes_at;
}

}  // namespace konductor::core
