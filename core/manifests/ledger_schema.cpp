#include "core/manifests/ledger_schema.hpp"

#include "core/manifests/failure_fields.hpp"
#include "core/manifests/schema_parts.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

namespace konductor::core {
namespace {

using nlohmann::json;

json across_namespaces() {
  json entry = {{"namespace", schema::text("namespace is the name of the namespace.", /*max_length=*/63)},
                {"units", schema::int64("units is how many units its Pods held.")}};
  return {{"acrossNamespaces",
           {{"type", "boolean"},
            {"description",
             "acrossNamespaces is true once a claim of another namespace was granted. The operator then lists the "
             "claims of all namespaces."}}},
          {"heldElsewhere",
           schema::atomic_list("heldElsewhere has the units that Pods of other namespaces held at the last write. "
                               "While such a namespace is being deleted, they count until its Pods have ended.",
                               /*max_items=*/10000,
                               schema::object("One namespace.", std::move(entry), {"namespace", "units"}))}};
}

json served_namespaces() {
  json entry = {{"namespace", schema::text("namespace is the name of the namespace.", /*max_length=*/63)},
                {"token", schema::int64("token is the fencing token of its newest grant.")}};
  return schema::atomic_list("served lists the namespaces that were served last, if fairness is Namespace.",
                             /*max_items=*/1000,
                             schema::object("One namespace.", std::move(entry), {"namespace", "token"}));
}

}  // namespace

json given_schema(const KindDeclaration& kind) {
  constexpr int max_length = 2048;  // KONDUCTOR_LONGEST_GIVEN of the ABI
  const std::string description = fmt::format("given is the {} that was granted.", kind.given_word);
  return schema::text(description.c_str(), max_length);
}

json schedule_schema() {
  return schema::object(
      "schedule has the further units that were granted because of spec.upTo. The client may use one of them after "
      "each interval.",
      {{"units", schema::int64("units is the number of further units.")},
       {"intervalNanoseconds", schema::int64("intervalNanoseconds is the time between two units.")}});
}

json ledger_schema(const KindDeclaration& kind) {
  json entry = {{"claim", schema::text("claim is the claim, as NAMESPACE/NAME.", /*max_length=*/317)},
                {"uid", schema::text("uid is the UID of the claim.", /*max_length=*/64)},
                {"units", schema::int64("units is how many units were granted.")},
                {"token", schema::int64("token is the fencing token of the grant.")},
                {"rv", schema::text("rv is the resourceVersion of the claim when it was granted. A newer list shows "
                                    "whether the claim still exists.",
                                    /*max_length=*/64)}};
  if (!kind.given_word.empty()) entry["given"] = given_schema(kind);
  if (kind.consumes()) entry["at"] = schema::date_time("at is when the grant was decided, by the API server's clock.");
  if (kind.offers_amounts()) entry["remainder"] = schema::int64("remainder is the claim's status.remainder.");
  if (kind.offers_schedules()) entry["schedule"] = schedule_schema();
  json properties = {
      {"lastToken", schema::int64("lastToken is the highest fencing token so far.")},
      {"seen", schema::text("seen is a resourceVersion. Each list of claims that is at least as new shows all grants "
                            "that have left pending.",
                            /*max_length=*/64)},
      {"pending",
       schema::atomic_list(
           "pending lists the grants that are recorded, and that their claims may not show yet.", /*max_items=*/1000,
           schema::object("One recorded grant.", std::move(entry), {"claim", "uid", "units", "token", "rv"}))}};
  if (kind.offers_namespaces()) properties.update(across_namespaces());
  if (kind.counts_failures) properties["counted"] = counted_failures_schema();
  if (kind.offers_fairness()) properties["served"] = served_namespaces();
  return schema::object(
      "ledger is the operator's record of its grants. It ensures that the limit is not exceeded after the operator "
      "crashes or its leader changes. Only the operator writes it; do not edit it.",
      std::move(properties));
}

}  // namespace konductor::core
