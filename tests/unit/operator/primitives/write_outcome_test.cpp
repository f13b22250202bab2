#include "operator/primitives/write_outcome.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace konductor::engine {
namespace {

using nlohmann::json;

TEST(WriteOutcome, says_whether_to_send_again) {
  struct Row {
    Errc code;
    const char* words;
    WriteOutcome outcome;
  };
  const Row rows[] = {{Errc::not_found, "", WriteOutcome::gone},
                      {Errc::conflict, "", WriteOutcome::conflict},
                      {Errc::invalid, "metadata.uid: Invalid value", WriteOutcome::conflict},
                      {Errc::invalid, "spec.size: Invalid value", WriteOutcome::refused},
                      {Errc::forbidden, "", WriteOutcome::refused},
                      {Errc::unauthorized, "", WriteOutcome::failed},
                      {Errc::timeout, "", WriteOutcome::failed},
                      {Errc::unavailable, "", WriteOutcome::failed}};
  for (const auto& row : rows)
    EXPECT_EQ(outcome_of(std::unexpected(Error{row.code, {}, 0, {.api_message = row.words}})), row.outcome)
        << static_cast<int>(row.code) << row.words;
  EXPECT_EQ(outcome_of(Result<json>(json::object())), WriteOutcome::stored);
}

}  // namespace
}  // namespace konductor::engine
