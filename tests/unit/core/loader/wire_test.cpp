#include "core/loader/abi_adapter.hpp"
#include "core/loader/wire_input.hpp"
#include "core/loader/wire_output.hpp"
#include "tests/unit/core/lamp.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <functional>
#include <limits>
#include <span>
#include <string>
#include <vector>

namespace konductor::core {
namespace {

using testing::str;
using Script = std::function<void(const konductor_sink&)>;

std::string_view view_of(konductor_str text) {
  return {text.data, text.size};
}

/// A decision in which all members differ from each other and from zero.
struct FullObservation {
  FullObservation() {
    claims[0] = {core::ClaimState::revoking,
                 "uid",
                 "home/a",
                 "holder",
                 2,
                 -3,
                 4,
                 std::numeric_limits<std::int64_t>::max(),
                 6,
                 true,
                 core::PodState::failed,
                 "Job",
                 "job-uid",
                 -1,
                 "Failed",
                 fields,
                 "who",
                 7,
                 "next",
                 8,
                 "gpu-0",
                 "Queued"};
    claims[1].key = "home/b";
    observation = {"home", "desk", "desk-uid", 9, R"({"bulbs":1})", "{}", 10, 11, claims, observed, 12, {13, 0, 2}};
    observation.left_out.is_partitioned = true;
    observation.left_out.partitions = sums;
    kind.claim_fields = {{"spec.colour", core::ValueType::string}, {"spec.watts", core::ValueType::integer}};
    kind.given_word = "bulb";
  }
  std::vector<core::FieldValue> fields{{core::ValueType::string, true, 0, "red"},
                                       {core::ValueType::integer, true, -60, ""}};
  std::vector<core::ClaimFacts> claims{2};
  std::vector<core::ObservedObject> observed{
      {core::ObservedState::present, "id", "name", "object-uid", "{}", "cut", {"apps", "Deployment", true}, true}};
  std::vector<core::PartitionSum> sums{{"red", 5}};
  core::Observation observation;
  core::KindDeclaration kind;

  Result<core::Plan> decide(DecideCall call) const { return adapt_call(std::move(call), kind, "lamps")(observation); }
};

std::string all_members(const konductor_input& in) {
  auto text =
      fmt::format("{} {} {} {} {} {} {} {} {} {} {} {} {}", in.struct_size, in.max_grants, view_of(in.namespace_name),
                  view_of(in.name), view_of(in.uid), in.generation, view_of(in.spec), view_of(in.state), in.now,
                  in.created, in.left_out_units, in.left_out_waiting, in.left_out_from);
  for (const auto& sum : std::span(in.partitions, in.partition_count))
    text += fmt::format(" {} {} {}", in.is_partitioned, view_of(sum.value), sum.units);
  for (const auto* c : std::span(in.claims, in.claim_count)) {
    text += fmt::format("\n{} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {}", c->struct_size, c->state,
                        view_of(c->uid), view_of(c->key), view_of(c->holder), c->units, c->priority, c->created,
                        c->deadline, c->token, c->no_wait, c->pod_state, view_of(c->controller_kind),
                        view_of(c->controller_uid), c->completion_index, view_of(c->outcome), view_of(c->participant),
                        c->granted_at, view_of(c->successor), c->last_served, view_of(c->given), view_of(c->reason));
    for (const auto& v : std::span(c->fields, c->field_count))
      text += fmt::format(" [{} {} {} {}]", v.type, v.present, v.integer, view_of(v.string));
  }
  for (const auto* o : std::span(in.observed, in.observed_count)) {
    text += fmt::format("\n{} {} {} {} {} {} {} {} {} {} {}", o->struct_size, o->state, view_of(o->need_id),
                        view_of(o->object_name), view_of(o->object_uid), view_of(o->json), view_of(o->message),
                        view_of(o->type_group), view_of(o->type_kind), o->type_has_status, o->has_status);
  }
  return text;
}

TEST(WireInput, keeps_every_member_and_refuses_what_is_cut_or_longer) {
  WireWriter written;
  std::string expected;
  ASSERT_TRUE(FullObservation().decide([&](const konductor_input& input, const konductor_sink&) {
    write_input(written, input);
    expected = all_members(input);
    return Result<DecideReturn>(DecideReturn{});
  }));
  EXPECT_THAT(expected, ::testing::HasSubstr(" 8 gpu-0 Queued ["));
  EXPECT_THAT(expected, ::testing::HasSubstr(" 1 red 5\n"));
  InputReader inputs;
  const std::string longer = std::string(written.bytes()) + '\0';
  for (std::size_t size = longer.size(); size-- > 0;) {
    WireReader from(std::string_view(longer).substr(0, size));
    const auto* const input = inputs.read(from);
    ASSERT_EQ(input != nullptr, size == written.bytes().size()) << size;
    EXPECT_EQ(input == nullptr ? expected : all_members(*input), expected);
  }
  WireReader from(longer);
  EXPECT_EQ(inputs.read(from), nullptr);
}

TEST(WireInput, carries_an_object_once_that_several_needs_share) {
  const std::string large(10'000, 'x');
  FullObservation full;
  full.observed.resize(8, full.observed.front());
  for (std::size_t i = 1; i < full.observed.size(); ++i) full.observed[i].json = large;
  full.observation.observed = full.observed;
  ASSERT_TRUE(full.decide([&](const konductor_input& input, const konductor_sink&) {
    WireWriter written;
    write_input(written, input);
    EXPECT_LT(written.bytes().size(), 2 * large.size());
    InputReader inputs;
    WireReader from(written.bytes());
    const auto* const read = inputs.read(from);
    EXPECT_EQ(read == nullptr ? "" : all_members(*read), all_members(input));
    return Result<DecideReturn>(DecideReturn{});
  }));
}

std::string all_members(const Result<core::Plan>& plan) {
  if (!plan) return plan.error().detail;
  auto text = fmt::format("plan {} {} {}", plan->state.value_or("-"), plan->status.value_or("-"),
                          plan->look_again_at.value_or(0));
  for (const auto& v : plan->verdicts)
    text +=
        fmt::format("\n{} {} {} {} {} {}", v.claim, static_cast<int>(v.kind), v.reason, v.message, v.grace, v.given);
  for (const auto& c : plan->conditions)
    text += fmt::format("\n{} {} {} {}", c.type, static_cast<int>(c.status), c.reason, c.message);
  for (const auto& e : plan->events) text += fmt::format("\n{} {} {}", e.warning, e.reason, e.message);
  for (const auto& n : plan->dependencies) {
    text += fmt::format("\n{} {} {} {} {} {} {} {} {} {} {}", n.id, n.group, n.version, n.plural, n.ns, n.object_name,
                        n.label_selector, fmt::join(n.fields, ","), n.kind, n.malformed.value_or(""), n.owner);
  }
  return text;
}

Script gives_verdict(std::size_t index, konductor_verdict_kind kind, konductor_str message, konductor_str given = {}) {
  return [=](const konductor_sink& sink) {
    const konductor_verdict verdict{sizeof(verdict), kind, str("Because"), message, 5, given};
    sink.verdict(sink.context, index, &verdict);
  };
}

Script gives_need(const konductor_str* fields, std::size_t count) {
  return [=](const konductor_sink& sink) {
    const konductor_need need{sizeof(need), 0,          str("id"),  str("apps"), str("v1"), str("things"),
                              str("ns"),    str("one"), str("a=b"), fields,      count,     str("Thing"),
                              str("Job/j"), 1,          str("v7")};
    sink.need(sink.context, &need);
  };
}

Script many_times(Script once) {
  return [once = std::move(once)](const konductor_sink& sink) {
    for (int i = 0; i < 1000; ++i) once(sink);
  };
}

std::vector<Script> wire_scripts() {
  static const std::string long_text(100'000, 'x');
  static const std::vector<konductor_str> paths(70, str("status.phase"));
  const Script event = [](const auto& s) {
    s.event(s.context, KONDUCTOR_EVENT_WARNING, str("Dim"), str("it\nis dim"));
  };
  const Script state = [](const auto& s) { s.state(s.context, str(R"({"a":1})")); };
  return {
      [](const auto&) {},
      gives_verdict(1, KONDUCTOR_GRANT, str("welcome"), str("left")),
      gives_verdict(0, KONDUCTOR_REVOKE, str(long_text)),
      gives_verdict(1, KONDUCTOR_GRANT, {}, str(long_text)),
      gives_verdict(1, KONDUCTOR_WAIT, {nullptr, 7}),
      gives_verdict(1'000'000'000, -4, {}),
      many_times(gives_verdict(1, KONDUCTOR_WAIT, {})),
      [](const auto& s) { s.verdict(s.context, 0, nullptr); },
      [](const auto& s) {
        const struct {
          konductor_verdict known;
          std::uint64_t newer;
        } verdict{{sizeof(konductor_verdict) + sizeof(std::uint64_t), KONDUCTOR_WAIT, {}, {}, 0, {}}, 1};
        s.verdict(s.context, 1, &verdict.known);
      },
      state,
      many_times(state),
      [](const auto& s) { s.status(s.context, str(R"({"lit":1})")); },
      [](const auto& s) { s.status(s.context, str(long_text)); },
      [](const auto& s) { s.condition(s.context, str("Ready"), KONDUCTOR_TRUE, str("Lit"), str("all is well")); },
      event,
      many_times(event),
      [](const auto& s) {
        for (const std::int64_t time : {30, 20, 40}) s.look_again_at(s.context, time);
      },
      [](const auto& s) { s.look_again_at(s.context, -1); },
      [](const auto& s) { s.need(s.context, nullptr); },
      gives_need(nullptr, 0),
      gives_need(nullptr, 2),
      gives_need(paths.data(), 64),
      gives_need(paths.data(), 70),
  };
}

TEST(WireOutput, gives_the_same_plan_or_breach_as_a_direct_call) {
  const FullObservation full;
  SinkRecorder recorder;
  for (const auto& script : wire_scripts()) {
    const auto direct = full.decide([&](const konductor_input&, const konductor_sink& sink) {
      script(sink);
      return Result<DecideReturn>(DecideReturn{});
    });
    const auto replayed = full.decide([&](const konductor_input& input, const konductor_sink& sink) {
      recorder.begin(input.claim_count);
      script(recorder.c_sink());
      const auto record = recorder.finish({});
      EXPECT_LT(record.size(), 101'000U);
      return Result<DecideReturn>(replay(record, sink).value());
    });
    EXPECT_EQ(all_members(replayed), all_members(direct));
  }
}

TEST(WireOutput, keeps_how_decide_returned_and_refuses_what_is_cut) {
  SinkRecorder recorder;
  SinkRecorder target;
  recorder.begin(2);
  gives_verdict(1, KONDUCTOR_WAIT, str("soon"))(recorder.c_sink());
  const auto record = recorder.finish({-7, kube::Duration{1'500'000}});
  const auto returned = replay(record, target.c_sink()).value_or(DecideReturn{});
  EXPECT_EQ(returned.code, -7);
  EXPECT_EQ(returned.took.count(), 1'500'000);
  for (std::size_t size = 0; size < record.size(); ++size)
    EXPECT_FALSE(replay(record.substr(0, size), target.c_sink()));
}

TEST(AdaptCall, asks_for_partitions_only_once) {
  const auto show_partitions = [](const konductor_input&, const konductor_sink&) {
    return Result<DecideReturn>(DecideReturn{KONDUCTOR_SHOW_PARTITIONS, {}});
  };
  FullObservation full;
  EXPECT_EQ(full.decide(show_partitions).error().code, Errc::invalid);
  full.observation.left_out = {.held_units = 1};
  EXPECT_TRUE(full.decide(show_partitions).value().asks_for_partitions);
}

TEST(AdaptCall, asks_for_all_claims_only_if_some_were_left_out) {
  const auto show_all = [](const konductor_input&, const konductor_sink&) {
    return Result<DecideReturn>(DecideReturn{KONDUCTOR_SHOW_ALL, {}});
  };
  FullObservation full;
  const auto plan = full.decide(show_all);
  EXPECT_TRUE(plan && plan->asks_for_all && !plan->asks_for_more);
  full.observation.left_out = {};
  EXPECT_EQ(full.decide(show_all).error().code, Errc::invalid);
}

}  // namespace
}  // namespace konductor::core
