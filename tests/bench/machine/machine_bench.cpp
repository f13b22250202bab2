/// What the operator itself adds to a handoff, without any server, with ever more claims. Prints one JSON object a
/// line, with processor time, so that other programs on the machine change little:
///
///   to_record_us   from a holder's end to the record of the next grant
///   to_tell_us     from the answer to that record to the write that publishes the grant
///   handoff_us     all work for one handoff, from the claim that comes to the last answer
///   start_s        for the first list of all claims
///   claim_bytes    of memory, for each claim
///
///   machine_bench PLUGIN_DIR [HOLDERS WAITING]
#include "core/loader/plugin_registry.hpp"
#include "kube/os/clock.hpp"
#include "operator/engine/kind_machine.hpp"
#include "tests/support/view_events.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <malloc.h>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace {

using namespace konductor;
using kube::ViewEvent;
using nlohmann::json;
using test::event_about;

std::size_t allocated_bytes() {
#if __GLIBC_PREREQ(2, 33)
  return mallinfo2().uordblks;
#else
  return static_cast<unsigned>(mallinfo().uordblks);
#endif
}

struct Scene {
  int holders;
  int waiting;
  int rounds;
};

constexpr Scene scenes[] = {{10, 10, 200}, {1'000, 1'000, 200}, {10'000, 10'000, 100}, {81'000, 19'000, 50}};

double median(std::vector<double> times) {
  std::ranges::nth_element(times, times.begin() + static_cast<std::ptrdiff_t>(times.size() / 2));
  return times[times.size() / 2];
}

/// A machine on a table: the server's part is played by hand, and is not timed.
class Table {
 public:
  Table(core::KindDeclaration kind, const Scene& scene) : machine_(std::move(kind), {}) {
    primitive_ = meta("q", 100);
    primitive_["spec"] = {{"permits", scene.holders}};
    primitive_["status"] = {{"ledger", {{"lastToken", 100000}, {"seen", "101"}, {"pending", json::array()}}}};
    machine_.on_primitive(mark(ViewEvent::Kind::begin), now_);
    machine_.on_primitive(event_about(ViewEvent::Kind::apply, primitive_), now_);
    machine_.on_primitive(mark(ViewEvent::Kind::synced), now_);
    machine_.on_pod(mark(ViewEvent::Kind::begin), now_);
    machine_.on_pod(mark(ViewEvent::Kind::synced), now_);

    const auto before = allocated_bytes();
    timed([&] { machine_.on_claim(mark(ViewEvent::Kind::begin), now_); });
    for (int i = 0; i < scene.holders; ++i) come(holder(i));
    for (int i = 0; i < scene.waiting; ++i) come(waiter(i, true));
    timed([&] { machine_.on_claim(mark(ViewEvent::Kind::synced), now_); });
    machine_.lead(true, now_);
    settle();
    start_us = std::exchange(spent_us_, 0);
    claim_bytes = static_cast<double>(allocated_bytes() - before) / (scene.holders + scene.waiting);
  }

  struct Times {
    double to_record = 0;
    double to_tell = 0;
    double handoff = 0;
  };

  /// A waiter comes, and the oldest holder goes. After the first holders, that is a former waiter.
  Times handoff(const Scene& scene, int round) {
    spent_us_ = 0;
    come(waiter(scene.waiting + round, false));
    settle();
    pass(std::chrono::seconds{1});
    json gone = round < scene.holders ? holder(round) : written_.at(waiter_name(round - scene.holders));
    gone["metadata"]["resourceVersion"] = std::to_string(++rv_);
    const auto leaves = event_about(ViewEvent::Kind::remove, gone);
    Times times;
    std::vector<engine::Outgoing> sent;
    times.to_record = timed([&] {
      machine_.on_claim(leaves, now_);
      sent = machine_.work(now_);
    });
    if (sent.empty()) fail("the end of a holder was followed by no record");
    const auto answer = answer_to(sent.front());
    times.to_tell = timed([&] {
      machine_.on_response(sent.front().id, answer, now_);
      sent = machine_.work(now_);
    });
    if (sent.empty()) fail("the record was followed by no tell");
    for (const auto& out : sent) take_answer(out);
    settle();
    times.handoff = spent_us_;
    return times;
  }

  double start_us = 0;
  double claim_bytes = 0;

 private:
  [[noreturn]] static void fail(const char* what) {
    std::fprintf(stderr, "machine_bench: %s\n", what);
    std::exit(1);
  }

  /// Microseconds of processor time.
  template <class Work>
  double timed(Work work) {
    const auto began = kube::thread_now();
    work();
    const auto took = static_cast<double>((kube::thread_now() - began).count());
    spent_us_ += took;
    return took;
  }

  static json meta(const std::string& name, std::uint64_t rv) {
    return {{"metadata",
             {{"namespace", "ns"},
              {"name", name},
              {"uid", "00000000-0000-0000-0000-" + name},
              {"generation", 1},
              {"creationTimestamp", "2026-01-01T00:00:00Z"},
              {"resourceVersion", std::to_string(rv)}}}};
  }

  static std::string numbered(const char* prefix, int number) {
    const auto digits = std::to_string(number);
    return prefix + std::string(8 - digits.size(), '0') + digits;
  }

  static std::string waiter_name(int number) { return numbered("api-quota-w", number); }

  json claim(const std::string& name) {
    json object = meta(name, ++rv_);
    object["metadata"]["creationTimestamp"] = "2026-01-02T00:00:00Z";
    object["spec"] = {
        {"semaphore", "q"}, {"permits", 1}, {"holder", name}, {"renewTime", "2026-01-02T00:00:00.000000Z"}};
    return object;
  }

  json holder(int number) {
    json object = claim(numbered("api-quota-h", number));
    object["status"] = {{"phase", "Granted"},
                        {"units", 1},
                        {"token", number + 1},
                        {"ttl", "10m"},
                        {"grantedAt", "2026-01-02T00:00:01.000000Z"}};
    return object;
  }

  json waiter(int number, bool knows_why) {
    json object = claim(waiter_name(number));
    if (knows_why) {
      object["status"] = {{"phase", "Pending"},
                          {"conditions", {{{"type", "Granted"}, {"status", "False"}, {"reason", "Waiting"}}}}};
    }
    return object;
  }

  void come(const json& object) {
    const auto comes = event_about(ViewEvent::Kind::apply, object);
    timed([&] { machine_.on_claim(comes, now_); });
  }

  ViewEvent mark(ViewEvent::Kind kind) { return test::mark(kind, ++rv_); }

  void pass(kube::Duration time) {
    now_.server += time;
    now_.mono += time;
  }

  /// The object that a request is about. Only claims that were written since are remembered.
  json& target_of(const std::string& target) {
    constexpr std::string_view claims = "/permits/";
    const auto at = target.find(claims);
    if (at == std::string::npos) return primitive_;
    const auto begin = at + claims.size();
    const auto name = target.substr(begin, target.find_first_of("/?", begin) - begin);
    const auto [found, is_new] = written_.try_emplace(name);
    if (is_new) found->second = claim(name);
    return found->second;
  }

  /// The server: applies the merge patch, at a new resourceVersion.
  Result<kube::Response> answer_to(const engine::Outgoing& out) {
    if (out.request.target.find("/events") != std::string::npos) return kube::Response{201, "{}", 0, {}};
    auto patch = json::parse(out.request.body, nullptr, false);
    patch["metadata"].erase("resourceVersion");
    auto& object = target_of(out.request.target);
    object.merge_patch(patch);
    object["metadata"]["resourceVersion"] = std::to_string(++rv_);
    return kube::Response{200, object.dump(), 0, {}};
  }

  void take_answer(const engine::Outgoing& out) {
    const auto answer = answer_to(out);
    timed([&] { machine_.on_response(out.id, answer, now_); });
  }

  std::vector<engine::Outgoing> work() {
    std::vector<engine::Outgoing> sent;
    timed([&] { sent = machine_.work(now_); });
    return sent;
  }

  /// Until it has nothing more to send and nothing to look at.
  void settle() {
    for (;;) {
      for (auto sent = work(); !sent.empty(); sent = work())
        for (const auto& out : sent) take_answer(out);
      const auto wake = machine_.wake_at();
      if (!wake || *wake > now_.mono + std::chrono::seconds{2}) return;
      if (*wake <= now_.mono) continue;
      pass(*wake - now_.mono);
    }
  }

  engine::KindMachine machine_;
  json primitive_;
  std::map<std::string, json> written_;
  std::uint64_t rv_ = 200;
  double spent_us_ = 0;
  /// Made up: only the machine's own work takes real time.
  kube::Now now_{kube::MonoTime{std::chrono::hours{1}}, kube::WallTime{std::chrono::hours{24 * 365 * 57}}};
};

void measure(const core::KindDeclaration& kind, const Scene& scene) {
  Table table(kind, scene);
  std::vector<double> record;
  std::vector<double> tell;
  std::vector<double> handoff;
  for (int round = 0; round < scene.rounds; ++round) {
    const auto times = table.handoff(scene, round);
    record.push_back(times.to_record);
    tell.push_back(times.to_tell);
    handoff.push_back(times.handoff);
  }
  std::printf(
      "{\"holders\": %d, \"waiting\": %d, \"to_record_us\": %.0f, \"to_tell_us\": %.0f, \"handoff_us\": %.0f, "
      "\"start_s\": %.2f, \"claim_bytes\": %.0f}\n",
      scene.holders, scene.waiting, median(record), median(tell), median(handoff), table.start_us / 1e6,
      table.claim_bytes);
  std::fflush(stdout);
}

int run(const char* folder, const std::vector<Scene>& chosen) {
  const std::vector<core::PluginDirectory> folders{{folder}};
  const auto registry = core::load_plugins(folders, kube::thread_now);
  if (registry) {
    for (const auto& kind : registry->kinds()) {
      if (kind.names.singular != "semaphore") continue;
      for (const auto& scene : chosen) measure(kind, scene);
      return 0;
    }
  }
  std::fprintf(stderr, "machine_bench: there is no plugin for semaphores in %s\n", folder);
  return 2;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc == 2) return run(argv[1], {std::begin(scenes), std::end(scenes)});
  if (argc == 4) return run(argv[1], {{std::atoi(argv[2]), std::atoi(argv[3]), 50}});
  std::fprintf(stderr, "usage: machine_bench PLUGIN_DIR [HOLDERS WAITING]\n");
  return 2;
}
