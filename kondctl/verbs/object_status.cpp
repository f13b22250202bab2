#include "kondctl/verbs/object_status.hpp"

#include "core/decision/description.hpp"
#include "kondctl/tables/claim_order.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/tables/status_lists.hpp"
#include "kondctl/tables/table.hpp"
#include "kondctl/verbs/output.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <utility>

namespace konductor::kondctl {

namespace {

using kube::text_at;
using nlohmann::json;

/// Returns a condition's status, reason and message as one cell. Otherwise a long value in the rows above would push
/// the message off the screen.
std::string words_of(const json& condition) {
  constexpr std::size_t longest_status = 7;  // "Unknown"
  std::string words = text_at(condition, "status");
  words.resize(std::max(words.size(), longest_status), ' ');
  return words + "   " + kube::one_line(text_at(condition, "reason") + ": " + text_at(condition, "message"), 300);
}

/// Returns a line if the status does not show the present spec, or an empty text.
std::string how_old(const json& object, bool has_conditions) {
  if (!has_conditions) return "  no operator has looked at it yet\n";
  const auto changed = kube::integer_at(object, "metadata.generation");
  const auto seen = kube::integer_at(object, "status.observedGeneration");
  return changed && seen && *seen != *changed ? "  no operator has seen its last change yet\n" : "";
}

/// Returns what is left of units that are used up. No column has that, because it changes with time alone.
std::string units_left(const json& object, const core::KindDeclaration& kind, kube::WallTime now) {
  if (!kind.consumes()) return {};
  const auto facts = core::describe(kind, std::make_shared<const json>(object), now);
  return facts ? facts->usage.summary : facts.error().detail;
}

std::string facts_of(const json& object, const core::KindDeclaration& kind, bool colours, kube::WallTime now) {
  std::vector<Row> rows;
  CellColours tints;
  for (const core::ColumnDeclaration& column : kind.columns) {
    if (column.role != core::ResourceRole::primitive) continue;
    const std::string value = cell_of(object, column, kind, now);
    if (value.empty()) continue;
    if (colours && column.json_path == phase_path) tints[{rows.size(), 1}] = phase_colour(object, kind);
    rows.push_back({"  " + column.name, value});
  }
  if (auto left = units_left(object, kind, now); !left.empty()) rows.push_back({"  NOW", std::move(left)});
  const json* conditions = kube::find_path(object, "status.conditions");
  if (conditions != nullptr && conditions->is_array()) {
    for (const json& one : *conditions) rows.push_back({"  " + text_at(one, "type"), words_of(one)});
  }
  return render_table(rows, tints) + how_old(object, conditions != nullptr && conditions->is_array());
}

json objects_of(const std::vector<ListedClaim>& claims) {
  json objects = json::array();
  for (const ListedClaim& claim : claims) {
    json& object = objects.emplace_back(*claim.object);
    if (const auto token = kube::integer_at(object, "status.token"))
      object["status"]["tokenString"] = std::to_string(*token);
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
  // Otherwise it would look as if there were no claims.
  const bool unknown = !claims.granted && !claims.counted && !kind.claim.plural.empty();
  if (unknown || claims.of_home_only) shown["claimsHidden"] = true;
  return shown;
}

std::string as_text(const json& object, const ObjectClaims& claims, const core::KindDeclaration& kind,
                    kube::WallTime now) {
  if (claims.granted) {
    const std::string ended = ended_claims_table(*claims.granted, now);
    // The status of the object has the first holders of all namespaces.
    const std::string holders =
        claims.of_home_only ? status_holders_table(object, kind, now) : holders_table(*claims.granted, kind, now);
    const bool waits = !claims.of_home_only || !claims.granted->waiting.empty();
    return "\n" + holders + (waits ? "\n" + queue_table(*claims.granted, kind, now) : std::string{}) +
           (ended.empty() ? "" : "\n") + ended;
  }
  if (claims.counted) return "\n" + counted_claims_table(*claims.counted, kind, object, now);
  const std::string first = status_holders_table(object, kind, now);
  return first.empty() ? first : "\n" + first;
}

}  // namespace

ObjectClaims claims_of(std::vector<json> listed, const core::KindDeclaration& kind, const json& object,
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

std::string hidden(const core::KindDeclaration& kind, const Error& error) {
  const std::string what = kind.mode == core::Mode::granted
                               ? "the full lists of holders and waiters can't be shown, only counts and the first "
                                 "holders: "
                               : "the participants can't be shown, only counts: ";
  return what + error.detail;
}

std::string hidden_elsewhere(const core::KindDeclaration& kind, const Error& error) {
  const std::string what = kind.mode == core::Mode::granted
                               ? "claims of other namespaces can't be shown, only the first holders: "
                               : "claims of other namespaces can't be shown, only counts: ";
  return what + error.detail;
}

std::string shown(const json& object, const ObjectClaims& claims, const core::KindDeclaration& kind,
                  const GlobalOptions& options, kube::WallTime now) {
  if (options.output == Format::json || options.output == Format::yaml) {
    return to_text(as_json(object, claims, kind), options.output);
  }
  const std::string lists = status_lists(object, kind, now);
  return kind.names.singular + " " + kube::visible(kube::to_string(name_of(object))) + "\n" +
         facts_of(object, kind, options.colours, now) + (lists.empty() ? "" : "\n") + lists +
         as_text(object, claims, kind, now);
}

}  // namespace konductor::kondctl
