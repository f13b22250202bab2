#include "core/manifests/failure_fields.hpp"

#include "core/manifests/schema_parts.hpp"
#include "core/model/failures.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::core {

using nlohmann::json;
using schema::atomic_list;
using schema::date_time;
using schema::object;
using schema::text;

json pause_fields() {
  json limit = schema::int64(
      "pauseAfterFailures pauses this object when this many holders in a row have failed. The failures of all keys and "
      "namespaces count together. The object then grants nothing until somebody runs the command resume of kondctl, "
      "and waiting claims keep their order. Default: 0, which means that failures never pause it.");
  limit["minimum"] = 0;
  limit["maximum"] = 1000000;
  json since = date_time("since is when the pause began.");
  since["maxLength"] = 40;
  json pause = object(
      "pause makes this object grant nothing. Holders keep their grants, and waiting claims keep their order. The "
      "commands pause and resume of kondctl set and remove this field.",
      {{"since", std::move(since)},
       {"note", text("note tells the waiting workloads of this namespace why they wait.", /*max_length=*/256)}},
      {"since"});
  return {{"pauseAfterFailures", std::move(limit)}, {"pause", std::move(pause)}};
}

json failures_schema() {
  json holder = object("One holder that has failed.",
                       {{"name", text("name identifies the holder's claim, as NAMESPACE/NAME.", /*max_length=*/317)},
                        {"holder", text("holder is the name of the holder.", /*max_length=*/253)},
                        {"identity", text("identity is the key of the claim, if it had one.", max_identity_bytes)},
                        {"at", date_time("at is when the operator counted the failure.")}});
  return object(
      "failures describes the holders that have failed since the last success. It is absent if there are none.",
      {{"count", schema::int64("count is how many holders have failed in a row.")},
       {"holders", atomic_list("holders lists the last five of them.", max_named_failures, std::move(holder))},
       {"pausedSince", date_time("pausedSince is when count reached spec.pauseAfterFailures.")},
       {"version", text("version is for the operator, which orders failures and successes by it.", /*max_length=*/64)},
       {"resumed", text("resumed is for the operator, which notices a resume by it.", /*max_length=*/128)}});
}

json counted_failures_schema() {
  return atomic_list("counted lists the claims whose failure is counted, and that may still hold.", /*max_items=*/1000,
                     object("One counted failure.",
                            {{"claim", text("claim is the claim, as NAMESPACE/NAME.", /*max_length=*/317)},
                             {"uid", text("uid is the UID of the claim.", /*max_length=*/64)}},
                            {"claim", "uid"}));
}

}  // namespace konductor::core
