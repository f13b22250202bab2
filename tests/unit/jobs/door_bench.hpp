#pragma once

#include "tests/support/view_events.hpp"
#include "tests/unit/jobs/job_bench.hpp"

#include <string>
#include <vector>

/// Workloads that need widget w, whose grants are held, and a door, whose kind `closes`.
namespace konductor::test::closing {

using nlohmann::json;

inline std::vector<core::KindDeclaration> kinds(bool closes = true) {
  std::vector all(3, widgets());
  all[0].counts_failures = true;
  all[1].names = {"Door", "doors", "door", {}};
  all[1].claim = {"Knock", "knocks", "knock", {}};
  all[1].use_within = 5'000'000;
  all[1].wait.open_phase = "Open";
  all[1].wait.follows_spec = closes;
  all[1].closes = closes;
  all[2].names = {"Latch", "latches", "latch", {}};
  all[2].mode = core::Mode::observed;
  all[2].wait.open_phase = "Open";
  all[2].for_job = {"after", "conditions", "object", "job"};
  all[2].decide = [](const core::Observation&) -> Result<core::Plan> { return core::Plan{}; };
  return all;
}

inline json condition(const char* type, const char* status, const char* reason, const char* message) {
  return {{"type", type}, {"status", status}, {"reason", reason}, {"message", message}};
}

/// Its phase lasts for an hour from the beginning of the bench.
inline json door(const std::string& phase, const std::string& name = "d") {
  json made = Widget{.name = name, .uid = name}.object();
  made["metadata"]["generation"] = 2;
  made["status"] = {{"phase", phase}, {"observedGeneration", 2}, {"until", "1970-01-01T02:50:00+01:00"}};
  if (phase == "Closed") made["status"]["conditions"][0] = condition("Open", "False", "X", "it is closed until noon");
  return made;
}

inline JobObject job_for(const std::string& list) {
  return {.labels = {{"sync.konductor.io/wait", "true"}}, .annotations = {{"sync.konductor.io/for", list}}};
}

class DoorBench : public JobBench {
 public:
  explicit DoorBench(const std::vector<json>& doors, bool closes = true,
                     std::span<const jobs::WorkloadType> types = jobs::default_types())
      : JobBench(kinds(closes), types) {
    for (const json& one : doors) show(one);
    for (std::size_t kind = 0; kind < 3; ++kind) machine.on_primitive(kind, mark(kube::ViewEvent::Kind::synced));
    machine.on_claim(1, mark(kube::ViewEvent::Kind::synced, 100));
  }
  /// Without this overload, g++ cannot tell whether `{door}` is a vector, or JSON that converts to a DoorBench.
  explicit DoorBench(std::initializer_list<json> doors) : DoorBench(std::vector<json>(doors)) {}
  void show(const json& object) { machine.on_primitive(1, event_about(kube::ViewEvent::Kind::apply, object)); }
};

}  // namespace konductor::test::closing
