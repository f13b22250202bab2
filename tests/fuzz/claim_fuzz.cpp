#include "core/model/claim.hpp"
#include "core/model/ledger.hpp"
#include "fuzz/fuzz.hpp"
#include "fuzz/semaphore_kind.hpp"
#include "fuzz/sentence.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/tables/claim_tables.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"
#include "operator/policies/binding.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <string>
#include <string_view>

namespace {

using namespace konductor;
using fuzz::expect;
using nlohmann::json;

const kube::WallTime noon{std::chrono::hours{500'000}};

/// The kind of a third party: with claim fields of each type.
core::KindDeclaration kind_with_fields() {
  core::KindDeclaration kind = fuzz::semaphore_kind();
  kind.claim_fields = {{"spec.mode", core::ValueType::string},
                       {"spec.size", core::ValueType::integer},
                       {"spec.loud", core::ValueType::boolean},
                       {"spec.pause", core::ValueType::duration}};
  return kind;
}

void check_fields(const json& object, const core::KindDeclaration& kind, const core::Claim& claim) {
  expect(claim.spec.fields.size() == kind.claim_fields.size(), "each declared field has a value");
  for (std::size_t i = 0; i < claim.spec.fields.size(); ++i) {
    const auto& field = claim.spec.fields[i];
    if (!field.present) continue;
    const json* found = kube::find_path(object, kind.claim_fields[i].path);
    expect(found != nullptr, "what is absent is not present");
    if (field.type == core::ValueType::string) expect(*found == field.text, "text is as it is written");
    if (field.type == core::ValueType::integer) expect(*found == field.integer, "an integer is as it is written");
    if (field.type == core::ValueType::boolean) expect(*found == (field.integer == 1), "a boolean is as it is written");
    if (field.type == core::ValueType::duration) expect(field.integer >= 0, "no duration is negative");
  }
}

void check_claim(const core::Claim& claim) {
  expect(!claim.metadata.name.name.empty() && !claim.spec.primitive.name.empty(), "a claim has a name and a primitive");
  expect(
      claim.spec.requested_at >= claim.metadata.created && claim.spec.requested_at - claim.metadata.created < 1'000'000,
      "a claim can't move out of its own second");
  expect(claim.spec.ttl >= 0 && claim.status.granted_ttl >= 0 && claim.status.grace.value_or(0) >= 0,
         "no time is negative");
  expect(core::holds(claim.status.phase) || claim.status.held_units == 0, "who does not hold, holds no units");
  expect(!(core::holds(claim.status.phase) && core::is_terminal(claim.status.phase)), "who holds is not over");
  expect(!core::served_before(claim, claim), "a claim is not before itself");
  static_cast<void>(engine::belongs_to(claim, "u", claim.metadata.created));
}

}  // namespace

/// A claim as the server sends it: what the operator, and what kondctl makes of it.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const core::KindDeclaration kind = kind_with_fields();
  const json object = json::parse(fuzz::text_of(data, size), nullptr, false);
  if (object.is_discarded()) return 0;
  const auto claim = core::parse_claim(object, kind);
  const auto view = kondctl::parse_claim_snapshot(object, kind);
  expect(claim.has_value() == view.has_value(), "operator and client take the same claims");
  if (!claim) {
    expect(!claim.error().detail.empty(), "the error has a sentence");
    return 0;
  }
  check_claim(*claim);
  check_fields(object, kind, *claim);

  kondctl::ClaimRequest request;
  request.kind = &kind;
  request.claim = claim->metadata.name;
  request.primitive = claim->spec.primitive;
  request.holder = claim->spec.holder;
  request.wait = claim->spec.wait;
  static_cast<void>(kondctl::difference(object, request));
  const json composed = kondctl::compose_claim(request, noon);
  const auto again = core::parse_claim(composed, kind);
  expect(again && again->spec.primitive.name == claim->spec.primitive.name && again->spec.wait == request.wait,
         "a claim that is asked for is one");

  const auto shown = kondctl::sorted_claims({object}, kind, view->claim.spec.primitive);
  for (const std::string& table :
       {kondctl::holders_table(shown, kind, noon), kondctl::queue_table(shown, kind, noon)}) {
    for (const std::string& line : fuzz::split(table)) expect(kube::visible(line) == line, "a table can be shown");
  }
  return 0;
}
