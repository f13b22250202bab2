#include "operator/policies/batch_limit.hpp"

#include "kube/client/pacer.hpp"
#include "tests/support/kind_bench.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <string>
#include <vector>

namespace konductor::test {
namespace {

using engine::BatchLimit;
using nlohmann::json;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr kube::Duration use_within = seconds{5};
const kube::NamespacedName w{"ns", "w"};

struct Batches {
  explicit Batches(std::size_t requests_per_second = 0) : limit({use_within, 128, 16, requests_per_second}) {}

  void decide(const kube::NamespacedName& primitive) {
    const std::size_t grants = limit.of(primitive, now);
    const std::int64_t first = token + 1;
    token += static_cast<std::int64_t>(grants);
    limit.on_decision(primitive, {token, grants, first}, now);
  }
  /// Publishes a full batch in this time, and returns the size of the next batch.
  std::size_t publish_in(kube::Duration time) {
    decide(w);
    now += time;
    limit.on_progress(w, {token, 0, std::nullopt}, now);
    return limit.of(w, now);
  }

  BatchLimit limit;
  std::int64_t token = 0;
  kube::MonoTime now{seconds{100}};
};

TEST(BatchLimit, follows_the_measured_publication) {
  struct Row {
    const char* name;
    std::size_t requests_per_second;
    std::vector<std::pair<int, std::size_t>> steps;  // the milliseconds that a batch takes, and the next limit
  };
  const std::vector<Row> rows = {{"a fast server", 1000, {{20, 64}, {50, 128}, {100, 128}}},
                                 {"the burst of a slow limiter", 20, {{20, 20}, {20, 20}}},
                                 {"a slow server", 0, {{500, 32}, {1000, 32}}},
                                 {"it slows down and recovers", 0, {{20, 64}, {2000, 32}, {100, 128}}},
                                 {"a distant server", 0, {{1500, 16}, {1500, 16}}},
                                 {"a very slow server", 0, {{10'000, 4}, {60'000, 1}, {10, 4}}}};
  for (const Row& row : rows) {
    Batches batches(row.requests_per_second);
    for (const auto& [ms, next] : row.steps) EXPECT_EQ(batches.publish_in(milliseconds{ms}), next) << row.name;
  }
}

TEST(BatchLimit, starts_small_again_after_an_idle_time) {
  Batches batches;
  ASSERT_EQ(batches.publish_in(milliseconds{20}), 64U);
  EXPECT_EQ(batches.limit.of(w, batches.now + seconds{6}), 16U);
}

TEST(BatchLimit, learns_nothing_from_a_batch_that_is_not_stored) {
  for (const bool is_recording : {true, false}) {
    Batches batches;
    batches.decide(w);
    batches.limit.on_progress(w, {0, 0, std::nullopt, is_recording}, batches.now + milliseconds{1});
    EXPECT_EQ(batches.limit.of(w, batches.now), 16U);
  }
}

TEST(BatchLimit, is_shared_by_the_busy_primitives) {
  Batches batches;
  batches.decide({"ns", "other"});
  EXPECT_EQ(batches.limit.of(w, batches.now), 8U);
  batches.limit.forget({"ns", "other"});
  EXPECT_EQ(batches.limit.of(w, batches.now), 16U);
}

// ---- in the operator

core::KindDeclaration open_to_all() {
  auto kind = widgets();
  kind.use_within = use_within.count();
  kind.decide = [](const core::Observation& seen) -> Result<core::Plan> {
    core::Plan plan;
    for (std::size_t i = 0; i < seen.claims.size() && plan.verdicts.size() < seen.max_grants; ++i)
      if (seen.claims[i].state == core::ClaimState::waiting)
        plan.verdicts.push_back({i, core::VerdictKind::grant_consume, {}, {}, 0});
    return plan;
  };
  return kind;
}

struct Server {
  const char* name;
  int per_second;
  int burst;
  bool is_own_limiter;  // the operator knows the rate
  int latency_ms;
  kube::Duration most;  // until all grants are published
};

/// A widget that grants to many waiting tickets, behind a limiter.
struct Crowd {
  static constexpr std::size_t size = 600;

  explicit Crowd(const Server& server)
      : bench(open_to_all(), settings_for(server)), pacer(server.per_second, server.burst), latency(server.latency_ms) {
    objects["w"] = Widget{.status = ledger(1, "100")}.object();
    std::vector<json> tickets;
    for (std::size_t i = 0; i < size; ++i) {
      const std::string name = std::to_string(1000 + i);
      objects[name] = Ticket{.name = name}.object();
      tickets.push_back(objects[name]);
    }
    bench.start({.widgets = {objects["w"]}, .tickets = tickets});
  }

  static engine::KindSettings settings_for(const Server& server) {
    engine::KindSettings settings;
    if (!server.is_own_limiter) return settings;
    settings.requests_per_second = static_cast<std::uint32_t>(server.per_second);
    settings.parallel = std::clamp(settings.requests_per_second / 9, 4U, 16U);
    return settings;
  }

  void run(kube::Duration most) {
    const auto end = bench.now.mono + most;
    while (published.size() < size && bench.now.mono < end) {
      for (auto& request : bench.work()) {
        for (const auto& claim : about(request).contains("widgets") ? pending_of(request) : std::vector<std::string>{})
          decided.try_emplace(claim, bench.now.mono);
        in_flight.emplace(pacer.reserve(bench.now.mono) + latency, std::move(request));
      }
      ASSERT_FALSE(in_flight.empty());
      const auto next = in_flight.extract(in_flight.begin());
      bench.pass(next.key() - bench.now.mono);
      answer(next.mapped());
    }
  }

  void answer(const engine::Outgoing& request) {
    const std::string what = about(request);
    if (what.starts_with("DELETE")) return bench.answer(request, json::object());
    const auto from = what.find('/') + 1;
    const std::string name = what.substr(from, what.rfind('/') - from);
    objects[name] = bench.store(request, objects[name], ++rv);
    if (name == "w" || objects[name]["status"]["phase"] != "Granted") return;
    published.push_back(objects[name]);
    longest_delay = std::max(longest_delay, bench.now.mono - decided.at("ns/" + name));
  }

  KindBench bench;
  kube::Pacer pacer;
  milliseconds latency;
  std::map<std::string, json> objects;
  std::multimap<kube::MonoTime, engine::Outgoing> in_flight;  // by the time of the response
  std::map<std::string, kube::MonoTime> decided;
  std::vector<json> published;
  kube::Duration longest_delay{0};
  std::uint64_t rv = 120;
};

TEST(BatchLimit, lets_the_operator_publish_each_grant_early_and_in_order) {
  const std::vector<Server> servers = {{"the burst runs out", 20, 300, true, 5, seconds{20}},
                                       {"a small burst", 20, 1, true, 5, seconds{38}},
                                       {"a slow server", 20, 1, false, 5, seconds{55}},
                                       {"a fast server", 1000, 2000, true, 5, milliseconds{250}}};
  for (const Server& server : servers) {
    SCOPED_TRACE(server.name);
    Crowd crowd(server);
    crowd.run(server.most);
    EXPECT_EQ(crowd.published.size(), Crowd::size);
    EXPECT_LE(crowd.longest_delay / milliseconds{1}, use_within / 2 / milliseconds{1});
    std::ranges::sort(crowd.published, {}, [](const json& ticket) { return ticket["status"]["token"]; });
    EXPECT_TRUE(std::ranges::is_sorted(crowd.published, {}, [](const json& one) { return one["metadata"]["name"]; }));
  }
}

}  // namespace
}  // namespace konductor::test
