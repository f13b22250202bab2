#include "tests/sim/kinds.hpp"
#include "tests/support/kind_bench.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <map>
#include <random>
#include <string>
#include <vector>

/// Two operators serve the same Semaphore and get the same events and answers. One shows its plugin all claims, the
/// other only the first two and sums of the others. They send the same requests.
namespace konductor::sim {
namespace {

using engine::Outgoing;
using nlohmann::json;
using std::chrono::milliseconds;
using std::chrono::seconds;
using test::KindBench;

core::KindDeclaration semaphores(bool sees_first) {
  auto kind = semaphore_kind().declaration;
  EXPECT_TRUE(kind.sees_first);
  kind.sees_first = sees_first;
  return kind;
}

engine::KindSettings two_at_first() {
  engine::KindSettings settings;
  settings.first_claims = 2;
  return settings;
}

class Pair {
 public:
  explicit Pair(std::uint64_t seed) : random_(seed) {
    semaphore_ = semaphore("s-1");
    each([&](KindBench& bench) { bench.start({.widgets = {semaphore_}, .tickets = {}, .pods = {}, .rv = rv_}); });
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
    const auto some_time = milliseconds{below(4) == 0 ? below(30'000) : below(600)};
    each([&](KindBench& bench) { bench.pass(some_time); });
    EXPECT_EQ(all_.events, first_.events);
    return !testing::Test::HasFailure();
  }

  [[nodiscard]] std::uint64_t grants() const { return all_.machine.counters().grants; }
  [[nodiscard]] std::size_t longest_line() const { return longest_line_; }

 private:
  template <class Action>
  void each(Action action) {
    action(all_);
    action(first_);
  }
  std::int64_t below(std::int64_t bound) {
    return static_cast<std::int64_t>(random_() % static_cast<std::uint64_t>(bound));
  }

  json semaphore(const std::string& uid) {
    const auto now = std::chrono::duration_cast<seconds>(all_.now.server.time_since_epoch()).count();
    auto made = test::Widget{.uid = uid, .rv = ++rv_, .created_s = now}.object();
    made["spec"] = {{"permits", 3}, {"ttl", "60s"}};
    return made;
  }

  void change_semaphore(const char* member, const json& value) {
    if (semaphore_.is_null()) return;
    if (value.is_null()) {
      semaphore_["spec"].erase(member);
    } else {
      semaphore_["spec"][member] = value;
    }
    semaphore_["metadata"]["generation"] = semaphore_["metadata"]["generation"].get<int>() + 1;
    semaphore_["metadata"]["resourceVersion"] = std::to_string(++rv_);
    each([&](KindBench& bench) { bench.widget(semaphore_); });
  }

  void happen() {
    switch (below(14)) {
      case 0: return change_semaphore("permits", below(8));
      case 1: return change_semaphore("priority", below(3));
      case 2: return change_semaphore("priorityAging", below(2) == 0 ? json("10s") : json());
      case 3: return below(4) == 0 ? replace_semaphore() : leave();
      case 4:
      case 5:
      case 6: return leave();
      case 7: return renew();
      default: return come();
    }
  }

  void replace_semaphore() {
    if (!semaphore_.is_null()) {
      semaphore_["metadata"]["resourceVersion"] = std::to_string(++rv_);
      each([&](KindBench& bench) { bench.widget_gone(semaphore_); });
      semaphore_ = json();
      if (below(2) == 0) return;
    }
    semaphore_ = semaphore("s-" + std::to_string(rv_));
    each([&](KindBench& bench) { bench.widget(semaphore_); });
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
    spec["semaphore"] = "w";
    spec["permits"] = below(4) == 0 ? 1 + below(6) : 1;
    if (below(2) == 0) spec.erase("priority");
    permits_[name] = permit;
    longest_line_ = std::max(longest_line_, permits_.size());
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

  void renew() {
    json* permit = some_permit();
    if (permit == nullptr) return;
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
    if (about.starts_with("LIST")) return answer_list(out);
    const bool is_claim = about.find(" permits/") != std::string::npos;
    const auto begin = about.find('/') + 1;
    const auto name = about.substr(begin, about.find('/', begin) - begin);
    json* object = is_claim ? (permits_.contains(name) ? &permits_[name] : nullptr)
                            : (semaphore_.is_null() ? nullptr : &semaphore_);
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

  KindBench all_{semaphores(false)};
  KindBench first_{semaphores(true), two_at_first()};
  std::mt19937_64 random_;
  std::uint64_t rv_ = 100;
  int last_ = 0;
  json semaphore_;
  std::map<std::string, json> permits_;
  std::size_t longest_line_ = 0;
};

TEST(FirstClaims, lead_to_the_same_requests_as_all_claims) {
  std::uint64_t grants = 0;
  std::size_t longest_line = 0;
  for (std::uint64_t seed = 1; seed <= 25; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Pair pair(seed);
    for (int i = 0; i < 80; ++i) {
      SCOPED_TRACE("step " + std::to_string(i));
      ASSERT_TRUE(pair.step());
    }
    grants += pair.grants();
    longest_line = std::max(longest_line, pair.longest_line());
  }
  EXPECT_GT(grants, 300U) << "else it proves nothing";
  EXPECT_GT(longest_line, 15U);
}

}  // namespace
}  // namespace konductor::sim
