#include "operator/primitives/fresh_reader.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/resource_version.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

namespace konductor::engine {
namespace {

constexpr const char* not_comparable =
    "the API server sent a list whose resourceVersion is not a decimal integer: nothing is granted";
constexpr const char* page_again = "the API server sent the same continue token twice in a list";

}  // namespace

bool FreshReader::reread_after_failure(Entry& entry, kube::Now now) {
  const auto& state = states_[entry];
  if (!state.reread || state.asking) return true;
  if (now.mono >= state.retry.not_before) return ask_for_primitive(entry, Urgency::grant, now);
  entry.wake_by(state.retry.not_before);
  return false;
}

bool FreshReader::ask_for_primitive(Entry& entry, Urgency urgency, kube::Now now) {
  auto& state = states_[entry];
  if (state.asking) return true;
  const auto attempt = use_.outbox.try_send(urgency, [&]() -> Outbox::Draft {
    SentReread about{entry.name, entry.primitive ? entry.primitive->uid : std::string{}};
    for (const auto* known : use_.claims.of(entry.name))
      about.claims_rv = std::max(about.claims_rv, known->claim.metadata.rv);
    return {std::move(about), kube::get(use_.kind.primitive_resource(), entry.name)};
  });
  if (!attempt.sent()) {
    entry.wait_for_room(urgency, attempt.at);
    return false;
  }
  state.asking = true;
  state.asked_at = now.mono;
  return true;
}

bool FreshReader::confirm_absence(Entry& entry, kube::MonoTime since, kube::Now now) {
  const auto& state = states_[entry];
  if (state.absent_at && *state.absent_at >= since) return true;
  if (now.mono < state.retry.not_before) {
    entry.wake_by(state.retry.not_before);
  } else {
    ask_for_primitive(entry, Urgency::tidy, now);
  }
  return false;
}

void FreshReader::on_response(const SentReread& about, const Result<kube::Response>& answer, kube::Now now) {
  auto& entry = use_.primitives.entry(about.primitive);
  auto& state = states_[entry];
  const auto object =
      kube::parse_response(answer, "get " + use_.kind.names.plural + " " + kube::to_string(about.primitive));
  state.asking = false;
  entry.ask_for_turn();
  if (object) {
    state.reread = false;
    use_.primitives.put(std::make_shared<const nlohmann::json>(*object));
    if (entry.primitive && entry.primitive->uid == kube::text_at(*object, "metadata.uid")) {
      state.confirmed = std::max(confirmed(entry), about.claims_rv);
      state.confirmed_uid = entry.primitive->uid;
    }
    if (!entry.primitive) state.retry.not_before = now.mono + use_.back_off.longest();
  } else if (object.error().code == Errc::not_found) {
    state.reread = false;
    state.absent_at = state.asked_at;
    if (entry.primitive && entry.primitive->uid == about.primitive_uid) use_.primitives.lose(entry);
  } else {
    back_off(entry, object.error(), now);
  }
}

void FreshReader::ask_for_page(const Entry& entry, SentPage page) {
  auto& state = states_[entry];
  state.asking = true;
  if (!page.list.has_more()) {
    state.listed.clear();
    page.everywhere = entry.primitive && core::may_be_held_elsewhere(*entry.primitive);
    page.primitive_rv = entry.primitive ? entry.primitive->rv : 0;
  }
  kube::ListOptions options;
  options.field_selector = "spec." + use_.kind.primitive_field + "=" + entry.name.name;
  page.list.set_next_page(options);
  const auto ns = page.everywhere ? std::string{} : entry.name.ns;
  use_.outbox.send(std::move(page), kube::list(use_.kind.claim_resource(), ns, options));
}

void FreshReader::on_response(SentPage page, const Result<kube::Response>& answer, const Changed& changed,
                              kube::Now now) {
  auto& entry = use_.primitives.entry(page.primitive);
  auto& state = states_[entry];
  state.asking = false;
  entry.ask_for_turn();
  const auto unlisted = [&](const Error& error) {
    state.unlisted = error.detail;
    back_off(entry, error, now);
  };
  const auto list =
      kube::parse_response(answer, "list " + use_.kind.claim.plural + " of " + kube::to_string(entry.name));
  if (!list) {
    const bool goes_on = page.list.reduce_after(list.error()) || page.list.restart_after(list.error());
    return goes_on ? ask_for_page(entry, page) : unlisted(list.error());
  }
  const auto rv = kube::parse_resource_version(kube::text_at(*list, "metadata.resourceVersion")).value_or(0);
  const auto* items = kube::find_path(*list, "items");
  if (rv == 0 || items == nullptr || !items->is_array()) return unlisted({Errc::protocol_violation, not_comparable, 0});
  if (!page.list.take(*list, answer->body.size())) return unlisted({Errc::protocol_violation, page_again, 0});
  for (const auto& item : *items) {
    auto claim = use_.fields.parse_claim(item, now.mono);
    if (!claim || claim->spec.primitive != entry.name) continue;
    state.listed.insert(claim->metadata.uid);
    changed(use_.claims.overlay(std::move(*claim)));
  }
  if (page.list.has_more()) return ask_for_page(entry, page);
  finish_list(entry, page, rv, changed);
}

void FreshReader::finish_list(const Entry& entry, const SentPage& page, std::uint64_t rv, const Changed& changed) {
  auto& state = states_[entry];
  state.unlisted.clear();
  state.last_error.clear();
  const auto listed = std::exchange(state.listed, {});
  std::vector<std::pair<std::string, std::string>> gone;
  for (const auto* one : use_.claims.of(entry.name)) {
    const bool in_scope = page.everywhere || !one->claim.crosses_namespaces();
    if (in_scope && !listed.contains(one->claim.metadata.uid) && one->claim.metadata.rv <= rv)
      gone.emplace_back(one->claim.metadata.key, one->claim.metadata.uid);
  }
  for (const auto& [key, uid] : gone) changed(use_.claims.tombstone(key, uid));
  // The primitive may have begun to serve other namespaces since the list was sent. Then this list is not complete.
  if (!page.everywhere && entry.primitive && core::may_be_held_elsewhere(*entry.primitive)) return;
  state.local_rv = std::max(state.local_rv, rv);
  if (page.everywhere) state.everywhere_rv = std::max(state.everywhere_rv, rv);
  state.listed_at = page.time;
  state.listed_for_rv = page.primitive_rv;
}

kube::MonoTime FreshReader::next_write(const Entry& entry) const {
  const auto& state = states_[entry];
  return state.reread || state.asking ? kube::MonoTime::max() : state.retry.not_before;
}

core::LedgerView FreshReader::ledger_view(const Entry& entry) const {
  const auto& state = states_[entry];
  const auto listed = core::may_be_held_elsewhere(*entry.primitive) ? state.everywhere_rv : state.local_rv;
  return {std::max(use_.claims.rv(), listed), [this](const std::string& key) { return use_.claims.find(key); }};
}

std::uint64_t FreshReader::list_version(const Entry& entry) const {
  const auto& state = states_[entry];
  return state.listed_for_rv == entry.primitive->rv ? state.local_rv : 0;
}

std::uint64_t FreshReader::confirmed(const Entry& entry) const {
  const auto& state = states_[entry];
  return state.confirmed_uid == entry.primitive->uid ? state.confirmed : 0;
}

std::string FreshReader::why_unlisted(const Entry& entry) const {
  const auto& state = states_[entry];
  return state.retry.failures >= kube::many_failures ? state.unlisted : std::string{};
}

}  // namespace konductor::engine
