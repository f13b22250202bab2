#include "kondctl/tables/claim_tables.hpp"

#include "core/decision/description.hpp"
#include "core/decision/holder_lines.hpp"
#include "core/model/confirmation.hpp"
#include "core/model/pause.hpp"
#include "core/model/readiness.hpp"
#include "core/model/unknown_field.hpp"
#include "core/model/wait_verdict.hpp"
#include "kondctl/protocol/create/holder_note.hpp"
#include "kondctl/tables/table.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/object_meta.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <fmt/format.h>
#include <tuple>
#include <utility>

namespace konductor::kondctl {

namespace {

using kube::text_at;
using nlohmann::json;

constexpr std::size_t max_holder_bytes = 60;
constexpr std::size_t max_reason_bytes = 200;

std::string render_with_optional_units(std::vector<Row>& rows, const core::KindDeclaration& kind,
                                       std::ptrdiff_t units_column) {
  if (kind.units_field.empty())
    for (Row& row : rows) row.erase(row.begin() + units_column);
  return render_table(rows);
}

// Inserts a column before the last, unless all its cells would be empty. `rows` has the header, and a row per claim.
template <class TextOf>
void add_column(std::vector<Row>& rows, const std::string& title, const std::vector<ListedClaim>& claims,
                TextOf text_of) {
  if (std::ranges::all_of(claims, [&](const ListedClaim& shown) { return text_of(shown.view.claim).empty(); })) return;
  rows[0].insert(rows[0].end() - 1, column_title(title));
  for (std::size_t i = 0; i < claims.size(); ++i)
    rows[i + 1].insert(rows[i + 1].end() - 1, kube::one_line(text_of(claims[i].view.claim), max_reason_bytes));
}

void add_kind_columns(std::vector<Row>& rows, const std::vector<ListedClaim>& claims,
                      const core::KindDeclaration& kind) {
  for (std::size_t field = 0; field < kind.claim_fields.size(); ++field) {
    const std::string& path = kind.claim_fields[field].path;
    // `spec.fields` has the order of `claim_fields`.
    add_column(rows, path.substr(path.rfind('.') + 1), claims,
               [field](const core::Claim& claim) { return claim.spec.fields[field].text; });
  }
  add_column(rows, kind.given_word, claims, [](const core::Claim& claim) { return claim.status.given; });
}

// The column NOTE comes last, because a long note would push other columns away.
void add_note_column(std::vector<Row>& rows, const std::vector<ListedClaim>& claims) {
  if (std::ranges::all_of(claims, [](const ListedClaim& shown) { return shown.view.note.empty(); })) return;
  // The column before it may have no title, and only rarely a cell.
  if (std::ranges::all_of(rows, [](const Row& row) { return row.back().empty(); }))
    for (Row& row : rows) row.pop_back();
  rows[0].emplace_back("NOTE");
  for (std::size_t i = 0; i < claims.size(); ++i) rows[i + 1].push_back(printable_note(claims[i].view.note));
}

std::int64_t round_of(const json& claim, const core::KindDeclaration& kind) {
  return kube::integer_at(claim, "spec." + kind.wait.round_field).value_or(0);
}

// Returns how a counted claim ended, or why its participant is unknown.
std::string remark_on(const ListedClaim& shown, const core::KindDeclaration& kind) {
  const core::Claim& claim = shown.view.claim;
  if (core::is_terminal(claim.status.phase))
    return kube::one_line(std::string(to_string(claim.status.phase)) + shown.view.because(), max_reason_bytes);
  if (const auto problem = find_participant_problem(*shown.object)) return kube::one_line(*problem, max_reason_bytes);
  const bool unknown = !kind.participant_field.empty() && claim.participant.empty();
  return unknown ? "the operator has not identified the participant yet" : "";
}

// The operator writes these times in one format, so the strings sort by time.
const std::string& ended_at(const ListedClaim& shown) {
  return text_at(*shown.object, "status.endedAt");
}

// Estimates when the claim expires. The operator counts on its own clock, from when it saw the grant or the renewal.
std::string expiry_text(const core::Claim& claim, kube::WallTime now) {
  if (claim.status.granted_lifetime == core::ClaimLifetime::pod) return "with its Pod";
  if (claim.status.granted_lifetime == core::ClaimLifetime::until_released) return "on release";
  if (claim.status.granted_ttl <= 0) return {};
  const auto granted = kube::parse_rfc3339(claim.status.granted_at);
  const auto renewed = kube::parse_rfc3339(claim.spec.renew_time);
  if (!granted && !renewed) return {};
  kube::WallTime from = granted ? *granted : *renewed;
  if (renewed) from = std::max(from, *renewed);
  // A client may have promised to confirm its grant by a renewal. Without that renewal the grant expires early.
  // If the grant still exists after `confirm_by`, the operator has restarted, and applies the whole TTL.
  if (const kube::WallTime confirm_by = from + core::confirm_within;
      core::needs_confirmation(claim) && confirm_by > now)
    return fmt::format("in {} unless confirmed", human_duration(confirm_by - now));
  const kube::WallTime until = from + kube::Duration{claim.status.granted_ttl};
  return until > now ? "in " + human_duration(until - now) : "any moment";
}

std::string ttl_of(const core::Claim& claim) {
  using core::ClaimLifetime;
  const bool ends_by_time = claim.status.granted_lifetime == ClaimLifetime::unspecified ||
                            claim.status.granted_lifetime == ClaimLifetime::ttl;
  const bool has_ttl = claim.status.granted_ttl > 0 && ends_by_time;
  return has_ttl ? kube::to_string(kube::Duration{claim.status.granted_ttl}) : std::string{};
}

// Returns whether a claim's stored message is up to date. The messages for these reasons come from the operator and
// not from a plugin. The operator writes the message about an exceeded limit again whenever that message changes.
bool has_current_message(const std::string& reason, const core::KindDeclaration& kind) {
  return reason == core::exceeds_limit || reason == core::not_available || reason == core::unknown_field ||
         reason == core::grants_withheld || reason == core::units_reserved ||
         reason == kind.names.kind + core::not_found_suffix;
}

std::string state_of_holder(const core::Claim& claim) {
  if (claim.awaits_record()) return "has finished: " + kube::one_line(claim.spec.outcome, max_reason_bytes);
  return claim.status.phase == core::Phase::granted ? "" : std::string(to_string(claim.status.phase));
}

// Returns a line about the holders that status.holders omits, or an empty string if that list is complete.
std::string omitted_holders(const json& primitive, const json& holders, const core::KindDeclaration& kind,
                            kube::WallTime now) {
  if (holders.size() < core::max_holder_lines) return {};
  const auto facts = core::describe(kind, std::make_shared<const json>(primitive), now);
  if (!facts || !facts->usage.is_stated) return "and perhaps more\n";
  std::int64_t rest = facts->usage.used;
  for (const json& holder : holders)
    rest -= std::clamp<std::int64_t>(kube::integer_at(holder, "units").value_or(1), 0, std::max<std::int64_t>(rest, 0));
  if (rest <= 0) return {};
  if (kind.units_field.empty()) return fmt::format("and {} more\n", rest);
  return fmt::format("and more holders, which hold {} of the {} in use\n", rest, facts->usage.used);
}

}  // namespace

std::string as_last_known(const std::string& text) {
  return "last known reason: " + text;
}

std::string explain_waiting_claim(const ClaimSnapshot& view, const core::KindDeclaration& kind,
                                  const std::optional<std::string>& present_message) {
  if (!view.has_status) return "no operator has answered yet";
  std::string stored = kube::one_line(view.why(), max_reason_bytes);
  if (has_current_message(view.claim.status.reason, kind)) return stored;
  if (present_message) return kube::one_line(*present_message, max_reason_bytes);
  if (core::is_pause_reason(view.claim.status.reason)) return stored;
  return view.has_own_message() ? as_last_known(stored) : stored;
}

kube::NamespacedName name_of(const json& object) {
  return {text_at(object, "metadata.namespace"), text_at(object, "metadata.name")};
}

GroupedClaims sorted_claims(std::vector<json> objects, const core::KindDeclaration& kind,
                            const kube::NamespacedName& primitive) {
  GroupedClaims claims;
  for (json& object : objects) {
    auto view = parse_claim_snapshot(object, kind);
    if (!view || view->claim.spec.primitive != primitive || view->claim.is_used_up()) continue;
    const core::Phase phase = view->claim.status.phase;
    ListedClaim listed{std::move(*view), std::make_shared<const json>(std::move(object))};
    if (core::is_terminal(phase)) {
      claims.ended.push_back(std::move(listed));
    } else if (core::holds(phase)) {
      claims.holding.push_back(std::move(listed));
    } else {
      claims.waiting.push_back(std::move(listed));
    }
  }
  std::ranges::sort(claims.holding, {}, [](const ListedClaim& shown) { return shown.view.claim.status.token; });
  std::ranges::sort(claims.waiting, [](const ListedClaim& lhs, const ListedClaim& rhs) {
    return core::served_before(lhs.view.claim, rhs.view.claim);
  });
  // The times are swapped, so that the newest claim comes first. Claims of the same time are sorted by name.
  std::ranges::sort(claims.ended, [](const ListedClaim& lhs, const ListedClaim& rhs) {
    return std::tie(ended_at(rhs), lhs.view.claim.metadata.key) < std::tie(ended_at(lhs), rhs.view.claim.metadata.key);
  });
  return claims;
}

std::string holders_table(const GroupedClaims& claims, const core::KindDeclaration& kind, kube::WallTime now) {
  if (claims.holding.empty())
    return kind.consumes() ? "its grants are used at once, and nobody holds them\n" : "nobody holds it\n";
  // The column without a title shows the state of a holder that is not simply Granted, such as Revoking.
  std::vector<Row> rows{{"HELD BY", "CLAIM", column_title(kind.units_field), "SINCE", "EXPIRES", "TTL", "TOKEN", ""}};
  for (const ListedClaim& shown : claims.holding) {
    const core::Claim& claim = shown.view.claim;
    rows.push_back({kube::one_line(claim.spec.holder, max_holder_bytes), shown.view.shown_name(),
                    std::to_string(claim.status.held_units), age(claim.status.granted_at, now), expiry_text(claim, now),
                    ttl_of(claim), std::to_string(claim.status.token), state_of_holder(claim)});
  }
  add_kind_columns(rows, claims.holding, kind);
  add_note_column(rows, claims.holding);
  return render_with_optional_units(rows, kind, /*units_column=*/2);
}

std::string queue_table(const GroupedClaims& claims, const core::KindDeclaration& kind, kube::WallTime now,
                        bool has_all) {
  if (claims.waiting.empty() && kind.closes)
    return "no claims are waiting; `kondctl status --waiting` also shows Jobs and Pods, which wait without a claim\n";
  if (claims.waiting.empty()) return "no claims are waiting\n";
  std::vector<Row> rows{{"WAITING", "PLACE", "CLAIM", column_title(kind.units_field), "PRIORITY", "AGE", "WHY"}};
  std::size_t position = 0;
  for (const ListedClaim& shown : claims.waiting) {
    const core::Claim& claim = shown.view.claim;
    // A claim that exceeds the limit is skipped, so it has no position.
    const bool in_line = claim.status.reason != core::exceeds_limit;
    if (in_line) ++position;
    const std::string place = in_line ? std::to_string(position) : "-";
    rows.push_back({kube::one_line(claim.spec.holder, max_holder_bytes), place, shown.view.shown_name(),
                    std::to_string(claim.spec.units), std::to_string(claim.spec.priority),
                    age(text_at(*shown.object, "metadata.creationTimestamp"), now),
                    explain_waiting_claim(shown.view, kind, has_all ? shown.present_message : std::nullopt)});
  }
  add_kind_columns(rows, claims.waiting, kind);
  add_note_column(rows, claims.waiting);
  return render_with_optional_units(rows, kind, /*units_column=*/3);
}

std::string ended_claims_table(const GroupedClaims& claims, kube::WallTime now) {
  constexpr std::size_t max_ended = 10;
  if (claims.ended.empty()) return {};
  std::vector<Row> rows{{"ENDED", "CLAIM", "PHASE", "REASON", "SINCE"}};
  for (const ListedClaim& shown : claims.ended) {
    if (rows.size() > max_ended) break;  // `rows` includes the header
    const core::Claim& claim = shown.view.claim;
    const std::string& since = ended_at(shown);
    rows.push_back({kube::one_line(claim.spec.holder, max_holder_bytes), shown.view.shown_name(),
                    std::string(to_string(claim.status.phase)), kube::one_line(claim.status.reason, max_reason_bytes),
                    since.empty() ? std::string{} : age(since, now)});
  }
  const std::size_t more = claims.ended.size() + 1 - rows.size();
  return render_table(rows) + (more == 0 ? "" : fmt::format("and {} more\n", more));
}

std::vector<ListedClaim> counted_claims(std::vector<json> objects, const core::KindDeclaration& kind,
                                        const json& primitive) {
  std::vector<ListedClaim> claims;
  const auto meta = kube::parse_meta(primitive);
  if (!meta) return claims;
  for (json& object : objects) {
    auto view = parse_claim_snapshot(object, kind);
    if (!view || view->claim.spec.primitive != meta->key()) continue;
    if (!belongs_to_primitive(view->claim, *meta)) continue;  // it has joined an earlier primitive of this name
    claims.push_back({std::move(*view), std::make_shared<const json>(std::move(object))});
  }
  const auto order = [&kind](const ListedClaim& shown) {
    return std::make_tuple(round_of(*shown.object, kind), shown.view.claim.spec.requested_at,
                           shown.view.claim.metadata.key);
  };
  std::ranges::sort(claims, {}, order);
  return claims;
}

std::string counted_claims_table(const std::vector<ListedClaim>& counted, const core::KindDeclaration& kind,
                                 const json& primitive, kube::WallTime now) {
  if (counted.empty()) return "nobody has joined\n";
  const bool has_participants = !kind.participant_field.empty();
  const bool rounds = has_rounds(primitive, kind.wait);
  std::vector<Row> rows(1);
  if (has_participants) rows[0].push_back(column_title(kind.participant_field));
  if (rounds) rows[0].push_back(column_title(kind.wait.round_field));
  rows[0].insert(rows[0].end(), {"CLAIM", "HOLDER", "AGE", ""});
  for (const ListedClaim& shown : counted) {
    Row row;
    if (has_participants) row.push_back(kube::one_line(shown.view.claim.participant, max_holder_bytes));
    const std::int64_t round = round_of(*shown.object, kind);
    if (rounds) row.push_back(round == 0 ? "" : std::to_string(round));
    row.push_back(shown.view.shown_name());
    row.push_back(kube::one_line(shown.view.claim.spec.holder, max_holder_bytes));
    row.push_back(age(text_at(*shown.object, "metadata.creationTimestamp"), now));
    row.push_back(remark_on(shown, kind));
    rows.push_back(std::move(row));
  }
  return render_table(rows);
}

std::string status_holders_table(const json& primitive, const core::KindDeclaration& kind, kube::WallTime now) {
  const json* holders = kube::find_path(primitive, "status.holders");
  if (holders == nullptr || !holders->is_array()) return {};
  if (holders->empty()) return "nobody holds it\n";
  const std::string own_ns_prefix = text_at(primitive, "metadata.namespace") + "/";
  std::vector<Row> rows{{"HELD BY", "CLAIM", column_title(kind.units_field), "SINCE"}};
  if (!kind.given_word.empty()) rows[0].push_back(column_title(kind.given_word));
  for (const json& holder : *holders) {
    const std::string since = text_at(holder, "since");
    std::string name = text_at(holder, "name");
    if (name.starts_with(own_ns_prefix)) name.erase(0, own_ns_prefix.size());
    rows.push_back({kube::one_line(text_at(holder, "holder"), max_holder_bytes), std::move(name),
                    std::to_string(kube::integer_at(holder, "units").value_or(1)),
                    since.empty() ? std::string{} : age(since, now)});
    if (!kind.given_word.empty()) rows.back().push_back(kube::one_line(text_at(holder, "given"), max_reason_bytes));
  }
  return render_with_optional_units(rows, kind, /*units_column=*/2) + omitted_holders(primitive, *holders, kind, now);
}

}  // namespace konductor::kondctl
