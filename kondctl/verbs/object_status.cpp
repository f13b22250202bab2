#include "kondctl/verbs/object_status.hpp"

#include "core/decision/description.hpp"
#include "kondctl/tables/claim_order.hpp"
#include "kondctl/tables/present_pause.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/tables/status_lists.hpp"
#include "kondctl/tables/table.hpp"
#include "kondctl/verbs/output.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {
namespace {

using kube::text_at;
using nlohmann::json;

/// Returns a condition's status, reason and message as one cell. Otherwise a long value in the rows above would push
/// the message off the screen.
std::string condition_cell(const json& condition) {
  constexpr std::size_t status_width = 7;  // "Unknown"
  std::string status = text_at(condition, "status");
  status.resize(std::max(status.size(), status_width), ' ');
  return status + "   " +
         kube::one_line(text_at(condition, "reason") + ": " + text_at(condition, "message"), /*limit=*/1024);
}

/// Returns a line if the operator has not observed the current spec, or an empty string.
std::string staleness_note(const json& object, bool has_conditions) {
  if (!has_conditions) return "  no operator has looked at it yet\n";
  const auto generation = kube::integer_at(object, "metadata.generation");
  const auto observed = kube::integer_at(object, "status.observedGeneration");
  const bool is_stale = generation && observed && *observed != *generation;
  return is_stale ? "  no operator has seen its last change yet\n" : "";
}

/// Returns the remaining units of a kind that consumes them. No status field has them, because they change with time.
std::string units_left(const json& object, const core::KindDeclaration& kind, kube::WallTime now) {
  if (!kind.consumes()) return {};
  const auto facts = core::describe(kind, std::make_shared<const json>(object), now);
  return facts ? facts->usage.summary : facts.error().detail;
}

std::string summary_table(const json& object, const core::KindDeclaration& kind, bool colours, kube::WallTime now) {
  std::vector<Row> rows;
  CellColours tints;
  for (const core::ColumnDeclaration& column : kind.columns) {
    if (column.role != core::ResourceRole::primitive) continue;
    const std::string value = cell_of(object, column, kind, now);
    if (value.empty()) continue;
    if (colours && column.json_path == phase_path) tints[{rows.size(), 1}] = phase_colour(object, kind);
    rows.push_back({"  " + column.name, value});
  }
  if (auto remaining = units_left(object, kind, now); !remaining.empty())
    rows.push_back({"  NOW", std::move(remaining)});
  const json* conditions = kube::find_path(object, "status.conditions");
  const bool has_conditions = conditions != nullptr && conditions->is_array();
  if (has_conditions)
    for (const json& condition : *conditions)
      rows.push_back({"  " + text_at(condition, "type"), condition_cell(condition)});
  return render_table(rows, tints) + staleness_note(object, has_conditions);
}

/// A long queue pushes the conditions off the screen, so the output ends with the pause.
std::string pause_note(const json& object, const core::KindDeclaration& kind, kube::WallTime now) {
  const auto primitive = core::parse_primitive(std::make_shared<const json>(object));
  const auto pause = primitive ? present_pause(kind, *primitive, now) : std::nullopt;
  if (!pause) return {};
  std::string note = fmt::format("\nit grants nothing, and is {}\n", pause->text);
  if (!pause->resume_command.empty()) note += fmt::format("to end the pause: {}\n", pause->resume_command);
  return note;
}

json objects_of(const std::vector<ListedClaim>& claims) {
  json objects = json::array();
  for (const ListedClaim& claim : claims) {
    json& object = objects.emplace_back(*claim.object);
    if (const auto token = kube::integer_at(object, "status.token"))  // JavaScript would round the number
      object["status"]["tokenString"] = std::to_string(*token);
    if (!claim.view.note.empty()) object["note"] = claim.view.note;
  }
  return objects;
}

json as_json(const json& object, const ObjectClaims& claims, const core::KindDeclaration& kind) {
  json shown = {{"object", object}};
  if (claims.granted) {
    shown["holding"] = objects_of(claims.granted->holding);
    shown["waiting"] = objects_of(claims.granted->waiting);
    shown["ended"] = objects_of(claims.granted->ended);
  }
  if (claims.counted) shown["claims"] = objects_of(*claims.counted);
  // Without the field claimsHidden, the output would look as if the claims that kondctl may not list did not exist.
  const bool unknown = !claims.granted && !claims.counted && !kind.claim.plural.empty();
  if (unknown || claims.own_namespace_only) shown["claimsHidden"] = true;
  return shown;
}

std::string as_text(const json& object, const ObjectClaims& claims, const core::KindDeclaration& kind,
                    kube::WallTime now) {
  if (claims.granted) {
    const std::string ended = ended_claims_table(*claims.granted, now);
    // If only one namespace was listed, use the primitive's status: it has the first holders of all namespaces.
    const std::string holders =
        claims.own_namespace_only ? status_holders_table(object, kind, now) : holders_table(*claims.granted, kind, now);
    // If only one namespace was listed, an empty queue does not prove that nothing waits, so it is not shown.
    const bool shows_queue = !claims.own_namespace_only || !claims.granted->waiting.empty();
    std::string text = "\n" + holders;
    if (shows_queue) text += "\n" + queue_table(*claims.granted, kind, now, /*has_all=*/!claims.own_namespace_only);
    if (!ended.empty()) text += "\n" + ended;
    return text;
  }
  if (claims.counted) return "\n" + counted_claims_table(*claims.counted, kind, object, now);
  const std::string first_holders = status_holders_table(object, kind, now);
  if (first_holders.empty()) return {};
  return "\n" + first_holders;
}

}  // namespace

ObjectClaims group_claims(std::vector<json> listed, const core::KindDeclaration& kind, const json& object,
                          kube::WallTime now) {
  ObjectClaims claims;
  if (kind.mode == core::Mode::counted) {
    claims.counted = counted_claims(std::move(listed), kind, object);
  } else {
    claims.granted = sorted_claims(std::move(listed), kind, name_of(object));
    sort_by_plugin_order(*claims.granted, kind, object, now);
  }
  return claims;
}

std::string explain_hidden_claims(const core::KindDeclaration& kind, const Error& error) {
  if (kind.mode == core::Mode::granted)
    return "the full lists of holders and waiters can't be shown, only counts and the first holders: " + error.detail;
  return "the participants can't be shown, only counts: " + error.detail;
}

std::string explain_hidden_foreign_claims(const core::KindDeclaration& kind, const Error& error) {
  if (kind.mode == core::Mode::granted)
    return "claims of other namespaces can't be shown, only the first holders: " + error.detail;
  return "claims of other namespaces can't be shown, only counts: " + error.detail;
}

std::string format_status(const json& object, const ObjectClaims& claims, const core::KindDeclaration& kind,
                          const GlobalOptions& options, kube::WallTime now) {
  if (is_structured(options.output)) return to_text(as_json(object, claims, kind), options.output);
  const std::string lists = status_lists(object, kind, now);
  std::string text = kind.names.singular + " " + kube::visible(kube::to_string(name_of(object))) + "\n";
  text += summary_table(object, kind, options.colours, now);
  if (!lists.empty()) text += "\n" + lists;
  return text + as_text(object, claims, kind, now) + pause_note(object, kind, now);
}

}  // namespace konductor::kondctl
