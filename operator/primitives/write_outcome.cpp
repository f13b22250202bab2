#include "operator/primitives/write_outcome.hpp"

#include "kube/values/api_messages.hpp"

#include <nlohmann/json.hpp>

namespace konductor::engine {

WriteOutcome outcome_of(const Result<nlohmann::json>& response) {
  if (response) return WriteOutcome::stored;
  const auto& error = response.error();
  if (error.code == Errc::not_found) return WriteOutcome::gone;
  // If an object was created again, the API server rejects a patch that has the old UID with 422.
  if (error.code == Errc::conflict || kube::is_about_field(error, "metadata.uid")) return WriteOutcome::conflict;
  return error.code == Errc::invalid || error.code == Errc::forbidden ? WriteOutcome::refused : WriteOutcome::failed;
}

}  // namespace konductor::engine
