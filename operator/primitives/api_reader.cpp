#include "operator/primitives/api_reader.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/resource_version.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <memory>
#include <utility>
#include <vector>

namespace konductor::engine {
namespace {

constexpr const char* not_comparable =
    "the API server sent a list whose resourceVersion is not a decimal integer: nothing is granted";
constexpr const char* repeated_token = "the API server sent the same continue token twice in a list";

}  // namespace

bool ApiReader::reread_after_failure(Entry& entry, kube::Now now) {
  const auto& state = states_[entry];
  if (!state.must_reread || state.reading) return true;
  if (now.mono >= state.retry.not_before) return get_primitive(entry, Priority::grant, now);
  entry.requeue_at(state.retry.not_before);
  return false;
}

bool ApiReader::get_primitive(Entry& entry, Priority priority, kube::Now now) {
  auto& state = states_[entry];
  if (state.reading) return true;
  const auto attempt = use_.outbox.try_send(priority, [&] -> Outbox::Draft {
    SentReread sent{entry.name, entry.primitive ? entry.primitive->uid : std::string{}};
    for (const auto* known : use_.claims.of(entry.name))
      sent.claims_rv = std::max(sent.claims_rv, known->claim.metadata.rv);
    return {std::move(sent), kube::get(use_.kind.primitive_resource(), entry.name)};
  });
  if (!attempt.sent()) {
    entry.wait_for_slot(priority, attempt.at);
    return false;
  }
  state.reading = true;
  state.sent_at = now.mono;
  return true;
}

bool ApiReader::confirm_absence(Entry& entry, kube::MonoTime since, kube::Now now) {
  const auto& state = states_[entry];
  if (state.absent_at && *state.absent_at >= since) return true;
  if (now.mono < state.retry.not_before) {
    entry.requeue_at(state.retry.not_before);
  } else {
    get_primitive(entry, Priority::cleanup, now);
  }
  return false;
}

void ApiReader::on_response(const SentReread& sent, const Result<kube::Response>& response, kube::Now now) {
  auto& entry = use_.primitives.entry(sent.primitive);
  auto& state = states_[entry];
  const auto object =
      kube::parse_response(response, fmt::format("get {} {}", use_.kind.names.plural, kube::to_string(sent.primitive)));
  state.reading = false;
  entry.enqueue();
  if (object) {
    state.must_reread = false;
    use_.primitives.put(std::make_shared<const nlohmann::json>(*object));
    if (entry.primitive && entry.primitive->uid == kube::text_at(*object, "metadata.uid")) {
      state.claims_rv_at_last_get = std::max(claims_rv_at_last_get(entry), sent.claims_rv);
      state.uid_at_last_get = entry.primitive->uid;
    }
    // The view has not accepted the primitive, because it is malformed or was deleted since. So the next GET can wait.
    if (!entry.primitive) state.retry.not_before = now.mono + use_.back_off.max_delay();
  } else if (object.error().code == Errc::not_found) {
    state.must_reread = false;
    state.absent_at = state.sent_at;
    // The watch may have shown a new primitive of this name since the GET was sent. The 404 is not about that one.
    if (entry.primitive && entry.primitive->uid == sent.primitive_uid) use_.primitives.mark_gone(entry);
  } else {
    back_off(entry, object.error(), now);
  }
}

/// Each page after the first takes the Outbox's slot of the previous page.
void ApiReader::request_page(const Entry& entry, SentPage page) {
  auto& state = states_[entry];
  state.reading = true;
  if (!page.list.has_more()) {  // the first page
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

void ApiReader::on_response(SentPage page, const Result<kube::Response>& response, const OnChange& on_change,
                            kube::Now now) {
  auto& entry = use_.primitives.entry(page.primitive);
  auto& state = states_[entry];
  state.reading = false;
  entry.enqueue();
  const auto fail = [&](const Error& error) {
    state.list_error = error.detail;
    back_off(entry, error, now);
  };
  const auto list =
      kube::parse_response(response, fmt::format("list {} of {}", use_.kind.claim.plural, kube::to_string(entry.name)));
  if (!list) {
    // Some errors only require smaller pages, or a restart of the list.
    const bool can_continue = page.list.reduce_after(list.error()) || page.list.restart_after(list.error());
    if (can_continue) return request_page(entry, page);
    return fail(list.error());
  }
  const auto rv = kube::parse_resource_version(kube::text_at(*list, "metadata.resourceVersion")).value_or(0);
  const auto* items = kube::find_path(*list, "items");
  if (rv == 0 || items == nullptr || !items->is_array()) return fail({Errc::protocol_violation, not_comparable, 0});
  if (!page.list.take(*list, response->body.size())) return fail({Errc::protocol_violation, repeated_token, 0});
  for (const auto& item : *items) {
    auto claim = use_.fields.parse_claim(item, now.mono);
    // The selector has only the name, so it also matches claims for a primitive of this name in another namespace.
    if (!claim || claim->spec.primitive != entry.name) continue;
    state.listed.insert(claim->metadata.uid);
    on_change(use_.claims.overlay(std::move(*claim)));
  }
  if (page.list.has_more()) return request_page(entry, page);
  finish_list(entry, page, rv, on_change);
}

void ApiReader::finish_list(const Entry& entry, const SentPage& page, std::uint64_t rv, const OnChange& on_change) {
  auto& state = states_[entry];
  state.list_error.reset();
  state.last_error.reset();
  const auto listed = std::exchange(state.listed, {});
  std::vector<std::pair<std::string, std::string>> gone;
  for (const auto* known : use_.claims.of(entry.name)) {
    const bool in_scope = page.everywhere || !known->claim.crosses_namespaces();
    if (in_scope && !listed.contains(known->claim.metadata.uid) && known->claim.metadata.rv <= rv)
      gone.emplace_back(known->claim.metadata.key, known->claim.metadata.uid);
  }
  for (const auto& [key, uid] : gone) on_change(use_.claims.tombstone(key, uid));
  // The primitive may have begun to serve other namespaces since the list was sent. Then this list is not complete.
  if (!page.everywhere && entry.primitive && core::may_be_held_elsewhere(*entry.primitive)) return;
  state.list_rv = std::max(state.list_rv, rv);
  if (page.everywhere) state.cluster_list_rv = std::max(state.cluster_list_rv, rv);
  state.listed_at = page.time;
  state.primitive_rv_at_list = page.primitive_rv;
}

kube::MonoTime ApiReader::next_write(const Entry& entry) const {
  const auto& state = states_[entry];
  return state.must_reread || state.reading ? kube::MonoTime::max() : state.retry.not_before;
}

core::LedgerView ApiReader::ledger_view(const Entry& entry) const {
  const auto& state = states_[entry];
  const auto listed = core::may_be_held_elsewhere(*entry.primitive) ? state.cluster_list_rv : state.list_rv;
  return {std::max(use_.claims.rv(), listed), [this](const std::string& key) { return use_.claims.find(key); },
          [this](const std::string& uid) { return use_.claims.has_tombstone(uid); }};
}

std::uint64_t ApiReader::list_version(const Entry& entry) const {
  const auto& state = states_[entry];
  return state.primitive_rv_at_list == entry.primitive->rv ? state.list_rv : 0;
}

std::uint64_t ApiReader::claims_rv_at_last_get(const Entry& entry) const {
  const auto& state = states_[entry];
  return state.uid_at_last_get == entry.primitive->uid ? state.claims_rv_at_last_get : 0;
}

std::optional<std::string> ApiReader::find_list_failure(const Entry& entry) const {
  const auto& state = states_[entry];
  if (state.retry.failures < kube::many_failures) return std::nullopt;
  return state.list_error;
}

}  // namespace konductor::engine
