#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

/// The facts that a kind states about one primitive. konductor/abi/facts.h has the contract.
namespace konductor::core {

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

/// Whether somebody who waits for a primitive may go on.
struct Availability {
  enum class Answer { not_asked, available, not_yet, never, wrong_value, not_stated, no_answer };  // as in the ABI
  Answer answer = Answer::not_asked;
  std::string message = {};
  std::string since = {};  // RFC 3339; may be empty
  bool operator==(const Availability&) const = default;
};

/// The claims that keep one claim waiting. Claims are named by their index in the question.
struct Blockers {
  std::size_t claim = 0;
  std::vector<std::size_t> behind = {};
  bool is_cut = false;     // there are more than `behind` has
  std::int64_t until = 0;  // when time alone will serve it; 0: not known
  bool operator==(const Blockers&) const = default;
};

/// Objects that a primitive waits for.
struct DependencyStatus {
  enum class Progress { not_judged, unmet, met, failed };  // as in the ABI
  Progress progress = Progress::not_judged;
  std::string group = {};
  std::string type = {};  // kind or plural; empty: it names no object
  std::string ns = {};    // empty: that of the primitive
  std::string name = {};  // in a selection: the object that decides at present, if any
  std::string label_selector = {};
  std::string owner = {};
  std::string title = {};
  std::string message = {};
  bool needs_no_run = false;  // a workload can meet it without running

  [[nodiscard]] bool is_selection() const { return !label_selector.empty() || !owner.empty(); }
  bool operator==(const DependencyStatus&) const = default;
};

struct Facts {
  Usage usage;
  Availability availability{Availability::Answer::not_stated};
  std::vector<Blockers> blocked;  // any other claim waits behind all holders
  std::vector<DependencyStatus> dependencies;
  std::int64_t changes_at = 0;            // when time alone changes a fact; 0: never
  std::vector<std::string> remarks = {};  // for the person who has just written the spec
  bool operator==(const Facts&) const = default;
};

}  // namespace konductor::core
