#include "core/manifests/history_crd.hpp"

#include "core/history/chunk.hpp"
#include "core/manifests/schema_parts.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <string>
#include <utility>

namespace konductor::core {

using nlohmann::json;

json history_crd() {
  constexpr int max_encoded_size = 2 * chunk_text_bytes;  // base64 adds a third to lines that cannot be compressed
  json lines =
      schema::text("lines has lines of the history, compressed with gzip and encoded in base64.", max_encoded_size);
  json root = schema::object(
      "A HistoryChunk stores a part of the history that `kondctl history` shows. The operator writes and deletes it.",
      {{"apiVersion", {{"type", "string"}, {"description", "apiVersion is the group and version of this object."}}},
       {"kind", {{"type", "string"}, {"description", "kind is the kind of this object."}}},
       {"metadata", {{"type", "object"}}},
       {"spec",
        schema::object("spec is the content of the chunk.", {{"lines", std::move(lines)}}, json::array({"lines"}))}},
      json::array({"spec"}));
  json version = {
      {"name", api_version}, {"served", true}, {"storage", true}, {"schema", {{"openAPIV3Schema", std::move(root)}}}};
  const std::string plural = chunk_resource().plural;
  // The chart can add its annotation helm.sh/resource-policy only to a CRD that has annotations.
  json annotations = {{"kubernetes.io/description", "The history of Konductor's grants"}};
  return {{"apiVersion", "apiextensions.k8s.io/v1"},
          {"kind", "CustomResourceDefinition"},
          {"metadata",
           {{"name", fmt::format("{}.{}", plural, api_group)},
            {"annotations", std::move(annotations)},
            {"labels", {{"app.kubernetes.io/part-of", "konductor"}}}}},
          {"spec",
           {{"group", api_group},
            {"scope", "Namespaced"},
            {"names",
             {{"kind", chunk_kind},
              {"listKind", fmt::format("{}List", chunk_kind)},
              {"plural", plural},
              {"singular", "historychunk"}}},
            {"versions", json::array({std::move(version)})}}}};
}

}  // namespace konductor::core
