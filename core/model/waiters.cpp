#include "core/model/waiters.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::core {

bool counts_waiting(const KindDeclaration& kind) {
  const auto schema = nlohmann::json::parse(kind.status_schema, nullptr, false);
  return kind.mode == Mode::granted &&
         kube::text_at(schema, fmt::format("properties.{}.type", waiting_field)) == "integer";
}

std::string fate_of_waiters(const KindDeclaration& kind) {
  const char* fate =
      kind.mode == Mode::granted
          ? "Waiting claims keep their places, and nothing is granted to them."
          : "Jobs and Pods that wait for it do not start while it is missing, and a waiting kondctl exits with 4.";
  return fmt::format(
      "{} Create the {} again, or end the work that waits. To list that work: kondctl status --waiting -n", fate,
      kind.names.kind);
}

}  // namespace konductor::core
