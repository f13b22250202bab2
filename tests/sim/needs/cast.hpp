#pragma once

#include "core/model/kind.hpp"
#include "tests/sim/rng.hpp"
#include "tests/sim/world.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

/// Worlds in which Jobs and commands need several primitives of different kinds.
namespace konductor::sim::needs {

enum class Sort { semaphore, keyed, keep_newest, replace, lease, pool, rwlock, once, budget, rate, window };

struct Object {
  Sort sort = Sort::semaphore;
  std::string name;
  std::int64_t limit = 1;    // permits, items, or the burst
  std::int64_t seconds = 1;  // for each unit of a rate; that a window is open in each minute

  [[nodiscard]] const core::KindDeclaration& kind() const;
  [[nodiscard]] nlohmann::json spec() const;
  [[nodiscard]] bool displaces() const { return sort == Sort::keep_newest || sort == Sort::replace; }
};

struct Use {
  std::size_t object = 0;
  std::int64_t units = 1;
  std::string key = {};
  bool reads = false;
  std::vector<WallTime> charges = {};  // when each grant was published that nobody has reported as unused
};

/// A Job or a `kondctl run --with`, and what became of it.
struct Work {
  std::string name;
  bool is_job = false;
  std::vector<Use> uses;  // in no order
  std::int64_t priority = 0;
  Duration arrives{0};
  Duration takes{0};

  std::optional<WallTime> created;  // for a command: when its first claim was
  std::optional<WallTime> started;
  std::optional<WallTime> superseded;
  std::optional<WallTime> ended;
  bool is_done_already = false;
  std::string failure;  // why a command gave up
};

struct Cast {
  std::vector<Object> objects;
  std::vector<Work> works;
  bool has_faults = false;
};

[[nodiscard]] Cast draw_cast(Rng& rng);

/// Returns a line for each object and each work, for people.
[[nodiscard]] std::string story_of(const Cast& cast);

}  // namespace konductor::sim::needs
