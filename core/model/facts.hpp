#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

/// Facts are a plugin's description of one primitive, for kondctl, metrics and waiting clients. They grant nothing.
/// Times are microseconds since the Unix epoch. konductor/abi/facts.h has the contract.
namespace konductor::core {

/// How much of a primitive's limit is in use. `is_stated` is false if the plugin does not say.
struct Usage {
  static constexpr std::int64_t no_limit = -1;
  bool is_stated = false;
  std::int64_t limit = no_limit;
  std::int64_t used = 0;
  std::string summary = {};

  [[nodiscard]] bool has_limit() const { return limit != no_limit; }
  [[nodiscard]] bool is_over_limit() const { return has_limit() && used > limit; }
  bool operator==(const Usage&) const = default;
};

/// Whether a client that waits for the primitive may continue.
struct Availability {
  enum class Answer { not_asked, available, not_yet, never, wrong_value, not_stated, no_answer };  // as in the ABI
  Answer answer = Answer::not_asked;
  std::string message = {};
  std::string since = {};  // RFC 3339; may be empty
  bool operator==(const Availability&) const = default;
};

/// The claims that block one waiting claim. All numbers of claims are indexes into Observation::claims.
struct Blockers {
  std::size_t claim = 0;
  std::vector<std::size_t> behind = {};  // the claims that it waits for
  bool is_cut = false;                   // `behind` is truncated
  std::int64_t until = 0;                // when the claim will be granted if nothing else happens; 0: unknown
  bool operator==(const Blockers&) const = default;
};

/// An object, or a selection of objects, that a primitive waits for, and whether that wait is over.
struct DependencyStatus {
  enum class Progress { not_judged, unmet, met, failed };  // as in the ABI
  Progress progress = Progress::not_judged;
  std::string group = {};
  std::string type = {};  // kind or plural; empty: it names no object
  std::string ns = {};    // empty: the primitive's namespace
  std::string name = {};  // for a selection: the object that `progress` currently depends on, if any
  std::string label_selector = {};
  std::string owner = {};
  std::string title = {};
  std::string message = {};
  bool needs_no_run = false;  // a workload can satisfy the dependency without running

  [[nodiscard]] bool is_selection() const { return !label_selector.empty() || !owner.empty(); }
  bool operator==(const DependencyStatus&) const = default;
};

/// What a time means that a user has typed. Both fields are empty if the plugin does not say.
struct TypedTime {
  std::string time = {};  // RFC 3339
  std::string problem = {};
  bool operator==(const TypedTime&) const = default;
};

/// All that a plugin states about one primitive.
struct Facts {
  Usage usage;
  Availability availability{Availability::Answer::not_stated};
  std::vector<Blockers> blocked;  // any other claim waits behind all holders
  std::vector<DependencyStatus> dependencies;
  std::int64_t changes_at = 0;            // when a fact changes if nothing else happens; 0: never
  std::vector<std::string> remarks = {};  // hints for the user who has just written the spec
  TypedTime typed_time = {};
  bool operator==(const Facts&) const = default;
};

}  // namespace konductor::core
