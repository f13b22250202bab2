#pragma once

#include "core/model/kind.hpp"
#include "kube/values/time.hpp"
#include "tests/sim/api_model.hpp"

#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace konductor::sim {

class Oracle;
class Promises;
class World;

/// A claim that holds, or that is recorded and may be told at any moment.
struct Holding {
  std::string key;
  std::int64_t units = 0;
  ObjectPtr claim;
  std::string given = {};  // the value of its grant; empty: it has none, or the claim only asks
};

/// A kind, and what its users were promised: stated here a second time, without a look at its decide.
struct KindUnderTest {
  core::KindDeclaration declaration;
  /// Says what is wrong where these hold at once under this spec, or nothing.
  std::function<std::string(const nlohmann::json& spec, const std::vector<Holding>& held)> too_much;
  /// Of kinds whose grants are used up: what is wrong with so many units since the primitive was made.
  std::function<std::string(const nlohmann::json& spec, std::int64_t consumed, std::chrono::microseconds age)>
      overdrawn;
  /// True for a claim that its primitive could never serve, so that others may pass it.
  std::function<bool(const nlohmann::json& spec, const nlohmann::json& claim)> never_fits;
  /// False for a spec that says nothing: then nothing may be granted.
  std::function<bool(const nlohmann::json& spec)> readable = [](const nlohmann::json&) { return true; };
  /// At rest: what is wrong with the numbers in the primitive's status.
  std::function<std::string(const nlohmann::json& primitive, std::int64_t held, std::int64_t waiting)> miscounted;
  /// Whether waiters are served strictly in order.
  bool in_order = true;
  /// Of a waiting claim, for that order; not set: its own spec.priority.
  std::function<std::int64_t(const nlohmann::json& spec, const nlohmann::json& claim, kube::WallTime now)> priority;

  /// Returns the line that a claim waits in, such as its key. The order holds only within a line.
  std::function<std::string(const nlohmann::json& claim)> line_of = [](const nlohmann::json&) { return std::string{}; };
  /// Returns whether one line alone has too much, if all of these hold. Claims of other lines then pass it.
  std::function<bool(const std::vector<Holding>& of_line)> overfills_line = [](const std::vector<Holding>&) {
    return false;
  };
  /// Within a line and a namespace the newest claim is served, instead of the first.
  bool newest_wins = false;
  /// The only reason with which the kind denies a claim that may wait.
  std::optional<std::string> denies_as;
  /// Says what is wrong with the value in this new entry of the ledger, or nothing.
  std::function<std::string(const nlohmann::json& spec, const nlohmann::json& entry)> wrongly_given =
      [](const nlohmann::json&, const nlohmann::json&) { return std::string{}; };
  /// Makes the checks that need the history of a world. May be absent.
  std::function<std::unique_ptr<Promises>(const World&, Oracle&)> promises;

  /// Commands and Pods often fail, and a user resumes the primitive soon after it has paused.
  bool has_failures = false;
  /// Never do two work at the same time, whatever its spec says.
  bool exclusive = false;
  /// So many of a thousand clients name a priority, from 1 to the highest.
  int urgent = 200;
  std::int64_t most_priority = 2;

  std::function<nlohmann::json(std::int64_t limit)> primitive_spec;
  std::function<nlohmann::json()> unreadable_spec;
  /// The kind's own members of a claim's spec; `choice` is any number.
  std::function<nlohmann::json(std::int64_t units, std::uint64_t choice)> claim_spec;
};

}  // namespace konductor::sim
