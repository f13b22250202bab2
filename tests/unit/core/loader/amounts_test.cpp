// The way of a verdict's number: from the plugin's process to the status of its claim.
#include "core/decision/decision.hpp"
#include "core/loader/sink.hpp"
#include "core/loader/wire_output.hpp"
#include "core/manifests/crd.hpp"
#include "core/manifests/host_fields.hpp"
#include "core/model/claim_writes.hpp"
#include "tests/support/objects.hpp"

#include <konductor/decide.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>

namespace konductor::core {
namespace {

class Amounts : public ::testing::Test {
 protected:
  Amounts() {
    kind_.use_within = 5'000'000;
    known_.claim = parse_claim(test::Ticket{}.object(), kind_).value();
    decision_.claims.push_back(&known_);
    recorder_.begin(2);
  }

  /// Ends the decision of plugin_, and begins the next. Returns its breach.
  std::string finish() {
    const std::array<ClaimFacts, 2> claims{};
    Observation observation;
    observation.claims = claims;
    observation.max_grants = 2;
    Sink sink(kind_);
    sink.begin(observation);
    EXPECT_TRUE(replay(recorder_.finish({}), sink.c_sink()));
    recorder_.begin(claims.size());
    decision_.plan = sink.take_plan();
    return sink.breach().value_or("");
  }

  [[nodiscard]] Claim::Status status_after(const kube::Request& write) const {
    auto object = test::Ticket{}.object();
    object.merge_patch(nlohmann::json::parse(write.body));
    return parse_claim(object, kind_).value().status;
  }

  std::int64_t seconds_in_denial(std::int64_t duration) {
    plugin_.wait(1, "Dry");
    plugin_.retry_after(7'000'000);
    plugin_.wait(0, "Dry");
    plugin_.retry_after(duration);
    EXPECT_EQ(finish(), "");
    return status_after(end_claim(kind_, known_.claim, denial_of(&decision_.plan.verdicts.at(1)), {})).retry_after_s;
  }

  KindDeclaration kind_ = test::widgets();
  KnownClaim known_;
  Decision decision_;
  SinkRecorder recorder_;
  plugin::Sink plugin_{recorder_.c_sink()};
};

TEST_F(Amounts, schedule_reaches_the_claim_of_a_kind_with_up_to) {
  const auto decide = [this](std::int64_t units) {
    plugin_.grant_consume(0);
    plugin_.schedule(units, 20'000'000);
    return finish();
  };
  EXPECT_THAT(decide(25), testing::HasSubstr("spec.upTo"));
  kind_.claim_fields.push_back({up_to_path, ValueType::integer});
  EXPECT_THAT(decide(0), testing::HasSubstr("not above 0"));
  EXPECT_EQ(decide(25), "");
  const PendingGrant grant = with_grants({}, decision_, 100, {}).pending.at(0);
  EXPECT_EQ(status_after(publish_grant(kind_, known_.claim, grant, {}, "w-1", {})).schedule,
            (Schedule{25, 20'000'000}));
}

TEST_F(Amounts, denial_has_the_time_rounded_up_to_seconds) {
  EXPECT_EQ(seconds_in_denial(0), 0);
  EXPECT_EQ(seconds_in_denial(1), 1);
  EXPECT_EQ(seconds_in_denial(2'000'000), 2);
  EXPECT_EQ(seconds_in_denial(2'000'001), 3);
  EXPECT_EQ(seconds_in_denial(std::numeric_limits<std::int64_t>::max()), 9'223'372'036'855);
}

TEST_F(Amounts, remainder_is_published_from_the_stored_ledger) {
  plugin_.grant_consume(0);
  plugin_.remainder(400);
  ASSERT_EQ(finish(), "");
  nlohmann::json primitive;
  primitive["status"]["ledger"] = to_json(with_grants(Ledger{1, "1", {}}, decision_, 1, {}));
  const Ledger stored = parse_ledger(primitive).value().value_or(Ledger{});
  EXPECT_EQ(status_after(publish_grant(kind_, known_.claim, stored.pending.at(0), {}, "uid", {})).remainder, 400);
}

TEST_F(Amounts, number_that_fits_no_verdict_is_a_breach) {
  plugin_.retry_after(1);
  EXPECT_EQ(finish(), "gives a retry_after that follows no KONDUCTOR_WAIT");
  plugin_.wait(0, "Dry");
  plugin_.remainder(1);
  EXPECT_EQ(finish(), "gives a remainder that follows no KONDUCTOR_GRANT_CONSUME");
  plugin_.wait(0, "Dry");
  plugin_.retry_after(0);
  plugin_.retry_after(1);
  EXPECT_EQ(finish(), "gives a retry_after that follows no KONDUCTOR_WAIT");
  plugin_.grant_consume(0);
  plugin_.remainder(-1);
  EXPECT_EQ(finish(), "gives a remainder that is negative");
  kind_.use_within = 0;
  plugin_.wait(0, "Dry");
  plugin_.retry_after(1);
  EXPECT_THAT(finish(), ::testing::HasSubstr("does not declare use_within"));
}

TEST_F(Amounts, plugin_keeps_its_own_field_of_that_name) {
  EXPECT_TRUE(claim_status_properties(kind_).contains("remainder"));
  kind_.claim_status_schema = R"({"properties": {"remainder": {"type": "string"}}})";
  note_own_fields(kind_);
  EXPECT_FALSE(claim_status_properties(kind_).contains("remainder"));
}

TEST_F(Amounts, may_lack_in_the_crd_unless_the_plugin_needs_minor_5) {
  KindDeclaration previous = kind_;
  previous.own_amounts = true;
  const auto served = primitive_crd(previous);
  kind_.min_host_minor = 4;
  EXPECT_EQ(find_reason_not_to_serve(served, kind_, ResourceRole::primitive), std::nullopt);
  kind_.min_host_minor = 5;
  EXPECT_THAT(find_reason_not_to_serve(served, kind_, ResourceRole::primitive).value_or(""),
              ::testing::HasSubstr("pending[].remainder"));
}

TEST_F(Amounts, are_left_out_in_a_host_of_minor_4) {
  konductor_sink shorter = recorder_.c_sink();
  EXPECT_EQ(shorter.extension(shorter.context, plugin::str("example.com/other")), nullptr);
  shorter.struct_size = offsetof(konductor_sink, extension);
  const plugin::Sink previous(shorter);
  EXPECT_TRUE(plugin_.takes_amounts());
  EXPECT_FALSE(previous.takes_amounts());
  previous.wait(0, "Dry");
  previous.retry_after(1);
  ASSERT_EQ(finish(), "");
  EXPECT_EQ(decision_.plan.verdicts.at(0).retry_after, 0);
}

}  // namespace
}  // namespace konductor::core
