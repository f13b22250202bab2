// What the waiting claims of a primitive are told while the operator cannot decide on it.
#include "tests/support/kind_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace konductor::test {
namespace {

using nlohmann::json;
using std::chrono::seconds;
using testing::HasSubstr;

/// A widget whose decisions fail with `error`, and an API server that stores each write at once.
struct FailingWidget {
  FailingWidget(std::optional<Errc> code, const json& widget, const std::vector<json>& tickets) : error(code) {
    objects["w"] = widget;
    for (const json& ticket : tickets) objects[ticket["metadata"]["name"].get<std::string>()] = ticket;
    bench.start({.widgets = {widget}, .tickets = tickets, .namespaces = {"ns", "other"}});
  }

  core::KindDeclaration failing_kind() {
    auto kind = widgets();
    kind.decide = [this, decide = kind.decide](const core::Observation& seen) -> Result<core::Plan> {
      if (error) return std::unexpected(Error{*error, "the details", 0});
      return decide(seen);
    };
    return kind;
  }

  void run(kube::Duration time) {
    for (const auto end = bench.now.mono + time; bench.now.mono < end;) {
      for (const auto& write : bench.work_within(end - bench.now.mono)) {
        if (about(write) == "GET widgets/w") {
          bench.answer(write, objects.at("w"));
          continue;
        }
        const std::string path = about(write).substr(0, about(write).rfind("/status"));
        json& object = objects.at(path.substr(path.rfind('/') + 1));
        object = bench.store(write, object, ++rv);
        ASSERT_LT(rv, 200U) << "the writes do not stop";
      }
    }
  }

  /// Returns a field of the ticket's condition Granted, or "" if it has none.
  [[nodiscard]] std::string shown(const std::string& ticket, const char* field = "reason") const {
    const json& object = objects.at(ticket);
    return object.contains("status") ? condition_of(object, "Granted").value(field, "") : "";
  }

  std::optional<Errc> error;
  KindBench bench{failing_kind()};
  std::map<std::string, json> objects;  // by name
  std::uint64_t rv = 120;
};

const json plain_widget = Widget{.status = ledger(1, "100")}.object();

TEST(CannotDecide, names_a_lasting_cause_at_once_and_a_transient_cause_later) {
  struct Row {
    const char* cause;
    std::optional<Errc> error;
    json status = ledger(1, "100");
    bool is_transient = false;
  };
  const std::vector<Row> rows = {{"InvalidSpec: the details", Errc::invalid},
                                 {"PluginQuarantined: the details", Errc::timeout},
                                 {"LedgerUnreadable", std::nullopt, {{"ledger", "edited"}}},
                                 {"TokensExhausted", std::nullopt, ledger(INT64_MAX, "100")},
                                 {"PluginUnavailable", Errc::unavailable, ledger(1, "100"), true},
                                 {"NamespaceThrottled", Errc::too_many_requests, ledger(1, "100"), true}};
  for (const Row& row : rows) {
    SCOPED_TRACE(row.cause);
    FailingWidget world(row.error, Widget{.status = row.status}.object(),
                        {Ticket{}.object(), Ticket{.name = "impatient", .wait = false}.object()});
    world.run(seconds{4});
    EXPECT_EQ(world.shown("a"), row.is_transient ? "" : "CannotDecide");
    world.run(seconds{2});
    EXPECT_EQ(world.shown("a"), "CannotDecide");
    EXPECT_THAT(world.shown("a", "message"), HasSubstr(row.cause));
    EXPECT_EQ(world.shown("impatient"), row.is_transient ? "" : "CannotDecide");
    EXPECT_EQ(world.objects.at("impatient").value(json::json_pointer("/status/phase"), ""),
              row.is_transient ? "" : "Denied");
  }
}

TEST(CannotDecide, denies_no_claim_for_a_spec_that_was_corrected_before_it) {
  FailingWidget world(Errc::invalid, plain_widget, {Ticket{.wait = false}.object()});
  const auto sent = world.bench.work();
  ASSERT_THAT(about(sent), testing::UnorderedElementsAre("PATCH widgets/w/status", "GET widgets/w"));
  json corrected = world.bench.store(one_about("PATCH widgets/w/status", sent), plain_widget, ++world.rv);
  EXPECT_THAT(world.bench.work(), testing::IsEmpty());
  corrected["metadata"]["resourceVersion"] = std::to_string(++world.rv);
  world.objects["w"] = corrected;
  world.error.reset();
  world.bench.answer(one_about("GET widgets/w", sent), corrected);
  world.run(seconds{1});
  EXPECT_EQ(world.objects.at("a")["status"]["phase"], "Granted");
}

TEST(CannotDecide, is_replaced_by_the_next_decision) {
  FailingWidget world(Errc::unavailable, plain_widget, {Ticket{}.object(), Ticket{.name = "b"}.object()});
  world.run(seconds{6});
  ASSERT_EQ(world.shown("b"), "CannotDecide");
  world.error.reset();
  world.run(seconds{1});
  EXPECT_EQ(world.objects.at("a")["status"]["phase"], "Granted");
  EXPECT_NE(world.shown("b"), "CannotDecide");
}

TEST(CannotDecide, tells_another_namespace_no_details) {
  json shared = plain_widget;
  shared["spec"]["allowedNamespaces"] = {{"from", "All"}};
  json ticket = Ticket{}.object();
  ticket["metadata"]["namespace"] = "other";
  ticket["spec"]["namespace"] = "ns";
  FailingWidget world(Errc::invalid, shared, {ticket});
  world.run(seconds{1});
  EXPECT_EQ(world.shown("a"), "CannotDecide");
  EXPECT_EQ(world.shown("a", "message"), "it is not ready, and grants nothing; ask its owner");
}

}  // namespace
}  // namespace konductor::test
