#pragma once

#include <konductor/plugin.h>

#include <nlohmann/json.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

/// A Gate and what it looks at, as values. The plugin is called as a host does it: by the C functions of its library.
namespace konductor::gate_test {

inline constexpr std::int64_t second = 1'000'000;
inline constexpr std::int64_t start = 1'700'000'000 * second;  // 2023-11-14T22:13:20Z

struct Object {
  nlohmann::json fields;  // as a need names them: {"status.phase": "Open"}
  std::string uid = "uid-1";
  std::string name = {};  // of one that a selector finds
  konductor_observed_state state = KONDUCTOR_PRESENT;
  std::string message = {};
  bool is_whole = false;  // `fields` is the object itself, and a decision sees only what it has asked for
};

/// An object as the API server has it. Its UID is its name, unless it has one.
Object whole(const nlohmann::json& object, konductor_observed_state state = KONDUCTOR_PRESENT);

/// What the host says in place of an object.
inline Object answer(konductor_observed_state state, const std::string& message = "") {
  return {.fields = {}, .uid = "", .name = "", .state = state, .message = message};
}

struct World {
  nlohmann::json spec;
  std::string state = "{}";
  std::string name = "g";
  std::int64_t generation = 1;
  std::int64_t created = start;
  std::int64_t now = start + 10 * second;
  // By "jobs/load", "Deployment/db", "Pod/app=web", "jobs/CronJob/load" or, of another namespace,
  // "semaphores/team-a/quota"; else absent.
  std::map<std::string, std::vector<Object>> objects = {};
  std::string ns = "ns";
};

struct Shown {
  std::int32_t returned = 0;
  nlohmann::json status;                             // as it is shown after this decision
  std::map<std::string, nlohmann::json> conditions;  // type: {"status", "reason", "message"}
  std::optional<std::string> state;                  // absent: nothing new is to be kept
  std::optional<std::int64_t> look_again_at;
  std::vector<std::string> needs;  // as World::objects is keyed
  std::vector<std::string> events;

  [[nodiscard]] std::string phase() const { return status.value("phase", ""); }
  [[nodiscard]] std::string message() const { return status.value("message", ""); }
};

/// A Gate with one condition. A text is a short form.
World waiting_for(const nlohmann::json& condition, const nlohmann::json& more_spec = nlohmann::json::object());

const konductor_kind& kind();

/// Decides until it asks for nothing new, as the host does, and commits the state.
Shown decide(World& world);

}  // namespace konductor::gate_test
