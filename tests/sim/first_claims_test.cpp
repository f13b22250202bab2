#include "kube/values/json_fields.hpp"
#include "tests/sim/kinds.hpp"
#include "tests/support/kind_bench.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <iterator>
#include <map>
#include <random>
#include <string>
#include <string_view>
#include <vector>

/// Two operators serve the same primitive and get the same events and answers. One shows its plugin all claims. The
/// other shows only the first two, or the partitions that are not parked, and sums. They send the same requests.
namespace konductor::sim {
namespace {

using engine::Outgoing;
using nlohmann::json;
using std::chrono::milliseconds;
using std::chrono::seconds;
using test::KindBench;

struct Shape {
  bool is_rwlock = false;
  bool is_once = false;
  std::int64_t keys = 0;     // 0: a Semaphore has no perKey
  std::int64_t permits = 3;  // at first; edits choose up to about twice as many
  std::int64_t per_key = 1;  // likewise
  std::int64_t crowd = 0;    // now and then so many claims come at once
  bool displaces = false;    // whenBusy is KeepNewest or Replace at times
  bool is_shared = false;    // two namespaces take turns
  std::int64_t one_writer_in = 25;

  [[nodiscard]] bool is_semaphore() const { return !is_rwlock && !is_once; }
};

/// What the runs of one shape have reached. A comparison without it proves nothing.
struct Reached {
  std::uint64_t grants = 0;
  std::size_t longest_line = 0;
  // Numbers of decisions on partitions:
  int with_parked = 0;  // or with other left-out waiting claims
  int with_sums = 0;
  int with_hidden_partitions = 0;
};

core::KindDeclaration seeing_all(const Shape& shape) {
  auto kind = semaphore_kind().declaration;
  if (shape.is_rwlock) kind = rwlock_kind().declaration;
  if (shape.is_once) kind = once_kind().declaration;
  EXPECT_TRUE(kind.sees_first);
  kind.sees_first = false;
  return kind;
}

core::KindDeclaration seeing_first(const Shape& shape, Reached& reached) {
  auto kind = seeing_all(shape);
  kind.sees_first = true;
  kind.decide = [decide = kind.decide, &reached](const core::Observation& seen) {
    auto plan = decide(seen);
    if (!seen.left_out.is_partitioned || !plan || plan->asks_for_claims()) return plan;
    std::int64_t hidden = seen.left_out.held_units;
    for (const auto& sum : seen.left_out.partitions) hidden -= sum.units;
    if (seen.left_out.waiting > 0) ++reached.with_parked;
    if (!seen.left_out.partitions.empty()) ++reached.with_sums;
    if (hidden > 0) ++reached.with_hidden_partitions;
    return plan;
  };
  return kind;
}

engine::KindSettings two_at_first() {
  engine::KindSettings settings;
  settings.first_claims = 2;
  return settings;
}

class Pair {
 public:
  Pair(std::uint64_t seed, const Shape& shape, Reached& reached)
      : shape_(shape),
        reached_(reached),
        claim_plural_(seeing_all(shape).claim.plural),
        all_(seeing_all(shape)),
        first_(seeing_first(shape, reached), two_at_first()),
        random_(seed) {
    primitive_ = primitive("s-1");
    each([&](KindBench& bench) {
      bench.start({.widgets = {primitive_}, .tickets = {}, .pods = {}, .rv = rv_, .namespaces = {"ns", "other"}});
    });
  }

  /// False: they differ.
  bool step() {
    happen();
    for (int i = 0; i < 200; ++i) {
      const auto sent = all_.work();
      const auto same = first_.work();
      if (!are_same(sent, same)) return false;
      if (sent.empty()) break;
      for (const auto& out : sent) answer(out);
    }
    const auto some_time = milliseconds{below(shape_.crowd > 0 ? 12 : 4) == 0 ? below(30'000) : below(600)};
    each([&](KindBench& bench) { bench.pass(some_time); });
    EXPECT_EQ(all_.events, first_.events);
    return !testing::Test::HasFailure();
  }

  [[nodiscard]] std::uint64_t grants() const { return all_.machine.counters().grants; }

 private:
  template <class Action>
  void each(Action action) {
    action(all_);
    action(first_);
  }
  std::int64_t below(std::int64_t bound) {
    return static_cast<std::int64_t>(random_() % static_cast<std::uint64_t>(bound));
  }

  json primitive(const std::string& uid) {
    const auto now = std::chrono::duration_cast<seconds>(all_.now.server.time_since_epoch()).count();
    auto made = test::Widget{.uid = uid, .rv = ++rv_, .created_s = now}.object();
    made["spec"] = {{"ttl", "60s"}};
    if (shape_.is_once) made["spec"]["parallel"] = shape_.permits;
    if (shape_.is_semaphore()) made["spec"]["permits"] = shape_.permits;
    if (shape_.is_semaphore() && shape_.keys > 0) made["spec"]["perKey"] = some_per_key();
    if (shape_.is_shared) made["spec"].update({{"allowedNamespaces", {{"from", "All"}}}, {"fairness", "Namespace"}});
    return made;
  }

  std::string some_key() { return "k" + std::to_string(below(below(2) == 0 ? shape_.keys : 3)); }

  json some_per_key() {
    json per_key = {{"permits", shape_.per_key + below(shape_.per_key + 1)},
                    {"order", below(2) == 0 ? "Turns" : "Age"}};
    if (shape_.displaces && below(5) > 0) per_key["whenBusy"] = below(2) == 0 ? "KeepNewest" : "Replace";
    for (auto key = below(3); key > 0; --key)
      per_key["overrides"].push_back({{"key", "k" + std::to_string(key)}, {"permits", below(3) * shape_.per_key}});
    return per_key;
  }

  void change_primitive(const char* member, const json& value) {
    if (primitive_.is_null() || (!shape_.is_semaphore() && std::string_view(member) != "priority")) return;
    if (value.is_null()) {
      primitive_["spec"].erase(member);
    } else {
      primitive_["spec"][member] = value;
    }
    primitive_["metadata"]["generation"] = primitive_["metadata"]["generation"].get<int>() + 1;
    primitive_["metadata"]["resourceVersion"] = std::to_string(++rv_);
    each([&](KindBench& bench) { bench.widget(primitive_); });
  }

  void happen() {
    switch (below(shape_.crowd > 0 ? 24 : 14)) {
      case 0: return change_primitive("permits", below(2 * shape_.permits + 2));
      case 1: return change_primitive("priority", below(3));
      case 2: return change_primitive("priorityAging", below(2) == 0 ? json("10s") : json());
      case 3: return below(4) == 0 ? replace_primitive() : leave();
      case 4:
      case 5:
      case 6: return leave();
      case 7: return renew();
      case 14: return shape_.keys > 0 ? change_primitive("perKey", below(8) > 0 ? some_per_key() : json()) : leave();
      case 15:
        for (auto left = below(shape_.crowd); left >= 0; --left) come();
        return;
      case 16:
        for (auto left = below(shape_.crowd / 3); left >= 0; --left) leave();
        return;
      case 17:
      case 18:
      case 19: return leave();
      case 20:
      case 21:
      case 22:
      case 23: return;  // the claims that wait are explained meanwhile, and only then parked
      default: return come();
    }
  }

  void replace_primitive() {
    if (!primitive_.is_null()) {
      primitive_["metadata"]["resourceVersion"] = std::to_string(++rv_);
      each([&](KindBench& bench) { bench.widget_gone(primitive_); });
      primitive_ = json();
      if (shape_.crowd == 0 && below(2) == 0) return;
    }
    primitive_ = primitive("s-" + std::to_string(rv_));
    each([&](KindBench& bench) { bench.widget(primitive_); });
  }

  void come() {
    const auto now = std::chrono::duration_cast<seconds>(all_.now.server.time_since_epoch()).count();
    const auto name = "p" + std::to_string(1000 + ++last_);
    auto permit = test::Ticket{.name = name,
                               .rv = ++rv_,
                               .created_s = now,
                               .priority = below(5) == 0 ? 1 : 0,
                               .wait = below(8) > 0,
                               .ttl = below(3) == 0 ? "20s" : ""}
                      .object();
    auto& spec = permit["spec"];
    if (shape_.is_rwlock) {
      spec["rwLock"] = "w";
      spec["mode"] = below(shape_.one_writer_in) == 0 ? "Write" : "Read";
    } else if (shape_.is_once) {
      spec["once"] = "w";
    } else {
      spec["semaphore"] = "w";
      spec["permits"] = below(4) == 0 ? 1 + below(shape_.keys > 0 ? 3 : 6) : 1;
    }
    if (shape_.keys > 0 && below(20) > 0) spec["key"] = some_key();
    if (shape_.is_shared && below(2) == 0) {
      spec["namespace"] = "ns";
      permit["metadata"]["namespace"] = "other";
    }
    if (below(2) == 0) spec.erase("priority");
    permits_[name] = permit;
    reached_.longest_line = std::max(reached_.longest_line, permits_.size());
    each([&](KindBench& bench) { bench.ticket(permit); });
  }

  json* some_permit() {
    if (permits_.empty()) return nullptr;
    return &std::next(permits_.begin(), below(static_cast<std::int64_t>(permits_.size())))->second;
  }

  void leave() {
    const json* permit = some_permit();
    if (permit == nullptr) return;
    const json gone = *permit;
    permits_.erase(gone["metadata"]["name"].get<std::string>());
    ++rv_;
    each([&](KindBench& bench) { bench.ticket_gone(gone, rv_); });
  }

  /// Returns the holder that has reported, or else `other`.
  json* report_an_outcome(json& other) {
    for (auto& [name, claim] : permits_) {
      if (kube::text_at(claim, "status.phase") != "Granted" || claim["spec"].contains("outcome")) continue;
      claim["spec"]["outcome"] = below(5) == 0 ? "Succeeded" : "Failed";
      return &claim;
    }
    return &other;
  }

  void renew() {
    json* permit = some_permit();
    if (permit == nullptr) return;
    if (shape_.is_once) permit = report_an_outcome(*permit);
    (*permit)["spec"]["renewTime"] = "1970-01-01T01:00:00." + std::to_string(100'000 + below(800'000)) + "Z";
    (*permit)["metadata"]["resourceVersion"] = std::to_string(++rv_);
    each([&](KindBench& bench) { bench.ticket(*permit); });
  }

  static bool are_same(const std::vector<Outgoing>& sent, const std::vector<Outgoing>& same) {
    EXPECT_EQ(test::about(sent), test::about(same));
    if (testing::Test::HasFailure()) return false;
    for (std::size_t i = 0; i < sent.size(); ++i) {
      EXPECT_EQ(sent[i].id, same[i].id);
      EXPECT_EQ(sent[i].request.body, same[i].request.body) << sent[i].request.target;
    }
    return !testing::Test::HasFailure();
  }

  /// The API server: it stores what is about the present object, and now and then nobody hears of that.
  void answer(const Outgoing& out) {
    const auto about = test::about(out);
    if (about.ends_with("/events")) return each([&](KindBench& bench) { bench.answer(out, test::body(out)); });
    const std::string& claims = claim_plural_;
    if (about.ends_with(claims)) return answer_list(out);
    const bool is_claim = about.contains(claims);
    const auto begin = about.find('/', is_claim ? about.find(claims) : 0) + 1;
    const auto name = about.substr(begin, about.find('/', begin) - begin);
    json* object = nullptr;
    if (is_claim && permits_.contains(name)) object = &permits_[name];
    if (!is_claim && !primitive_.is_null()) object = &primitive_;
    if (object == nullptr) return each([&](KindBench& bench) { bench.not_found(out); });
    if (about.starts_with("GET")) return each([&](KindBench& bench) { bench.answer(out, *object); });
    if (below(30) == 0) return each([&](KindBench& bench) { bench.lose(out); });
    const auto asked = test::body(out)["metadata"]["resourceVersion"];
    if (about.starts_with("PATCH") && asked != (*object)["metadata"]["resourceVersion"])
      return each([&](KindBench& bench) { bench.conflict(out); });
    if (about.starts_with("DELETE")) {
      const json gone = *object;
      permits_.erase(name);
      return each([&](KindBench& bench) { bench.answer(out, gone); });
    }
    *object = test::patched(*object, out.request.body, ++rv_);
    const bool heard = below(30) > 0;
    each([&](KindBench& bench) { heard ? bench.answer(out, *object) : bench.lose(out); });
    if (!heard || below(2) == 0)
      each([&](KindBench& bench) { is_claim ? bench.ticket(*object) : bench.widget(*object); });
  }

  void answer_list(const Outgoing& out) {
    json items = json::array();
    for (const auto& [name, permit] : permits_) items.push_back(permit);
    const json list = test::page_of(items, std::to_string(rv_));
    each([&](KindBench& bench) { bench.answer(out, list); });
  }

  Shape shape_;
  Reached& reached_;
  std::string claim_plural_;
  KindBench all_;
  KindBench first_;
  std::mt19937_64 random_;
  std::uint64_t rv_ = 100;
  int last_ = 0;
  json primitive_;
  std::map<std::string, json> permits_;
};

/// SIM_TIMES=5 runs five times as many seeds.
Reached compare(const Shape& shape, std::uint64_t seeds) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the simulation has one thread
  if (const char* times = std::getenv("SIM_TIMES")) seeds *= std::strtoull(times, nullptr, 10);
  Reached reached;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Pair pair(seed, shape, reached);
    for (int i = 0; i < 80; ++i) {
      SCOPED_TRACE("step " + std::to_string(i));
      if (!pair.step()) return reached;
    }
    reached.grants += pair.grants();
  }
  return reached;
}

TEST(FirstClaims, lead_to_the_same_requests_as_all_claims) {
  const Reached reached = compare({}, 25);
  EXPECT_GT(reached.grants, 300U);
  EXPECT_GT(reached.longest_line, 15U);
}

TEST(Partitions, of_few_keys_lead_to_the_same_requests_as_all_claims) {
  EXPECT_GT(compare({.keys = 4, .permits = 6, .crowd = 8}, 8).with_parked, 50);
}

TEST(Partitions, of_many_keys_lead_to_the_same_requests_as_all_claims) {
  const Reached reached = compare({.keys = 60, .permits = 40, .crowd = 60}, 4);
  EXPECT_GT(reached.with_parked, 50);
  EXPECT_GT(reached.with_hidden_partitions, 20);
}

TEST(Partitions, with_many_holders_lead_to_the_same_requests_as_all_claims) {
  const Reached reached = compare({.keys = 2, .permits = 90, .per_key = 20, .crowd = 90}, 4);
  EXPECT_GT(reached.with_parked, 5);
  EXPECT_GT(reached.with_sums, 20);
}

TEST(Partitions, whose_claims_displace_lead_to_the_same_requests_as_all_claims) {
  EXPECT_GT(compare({.keys = 4, .permits = 6, .crowd = 8, .displaces = true}, 8).with_parked, 20);
  EXPECT_GT(compare({.keys = 60, .permits = 40, .crowd = 60, .displaces = true}, 2).with_hidden_partitions, 5);
  EXPECT_GT(compare({.keys = 2, .permits = 90, .per_key = 20, .crowd = 90, .displaces = true}, 2).grants, 50U);
}

/// A parked claim would still take a turn of its namespace. So the host must not leave it out.
TEST(Partitions, of_namespaces_that_take_turns_lead_to_the_same_requests_as_all_claims) {
  EXPECT_GT(compare({.keys = 4, .permits = 4, .crowd = 12, .is_shared = true}, 8).grants, 80U);
}

TEST(Partitions, of_readers_and_writers_lead_to_the_same_requests_as_all_claims) {
  EXPECT_GT(compare({.is_rwlock = true, .crowd = 50}, 4).with_sums, 20);
  for (const std::int64_t one_writer_in : {2, 60})
    EXPECT_GT(compare({.is_rwlock = true, .crowd = 90, .one_writer_in = one_writer_in}, 2).with_parked, 20);
}

TEST(Partitions, of_a_once_lead_to_the_same_requests_as_all_claims) {
  for (const auto& [keys, parallel] : {std::pair(0, 1), std::pair(3, 1), std::pair(6, 3)})
    EXPECT_GT(compare({.is_once = true, .keys = keys, .permits = parallel, .crowd = 120}, 4).with_parked, 10)
        << keys << " keys";
}

}  // namespace
}  // namespace konductor::sim
