#pragma once

#include <konductor/claim.hpp>
#include <konductor/detail/test_facts.hpp>
#include <konductor/detail/test_runner.hpp>
#include <konductor/detail/test_values.hpp>

#include <algorithm>
#include <list>
#include <stdexcept>
#include <utility>

/// Tests a kind without a cluster, with any test framework or none. Make claims, decide, apply, look:
///     World world(*konductor_plugin_v1.kinds[0], R"({"size": 1})");
///     world.ask("first");
///     world.ask("second").set("spec.mode", "Read");
///     const Decision decision = world.step();
///     assert(decision.granted() == Names{"first"} && decision.of("second").reason == "Waiting");
/// TestClaim, TestObject, Decision, Description and run_tests are in detail/test_*.hpp. A World applies no schema, so
/// it fills in no defaults. It always shows all claims, and ends no claim by its TTL. `kondctl plugin verify` checks
/// the output against the host's rules. Unlike the API server, a World does not round large integers in the state.
namespace konductor::plugin::testing {

/// One primitive, its claims, and the objects that it observes.
class World {
 public:
  /// `kind` must outlive the World.
  explicit World(const konductor_kind& kind, std::string spec_json = "{}") : spec(std::move(spec_json)), kind_(&kind) {}

  std::string spec;                          // JSON; a test may change each of these between decisions
  std::string state = "{}";                  // JSON; apply() sets it
  std::string status = "{}";                 // JSON; apply() merges into it
  std::int64_t now = 1'800'000'000'000'000;  // microseconds; only the test moves it
  std::uint32_t max_grants = 128;
  std::int64_t failures_in_a_row = 0;
  std::string primitive_name = "test";  // also its UID
  std::string namespace_name = "default";
  std::int64_t generation = 1;
  std::int64_t created = 0;
  std::vector<Need> needs;        // what the last decision asked to observe; apply() sets them
  std::list<TestObject> objects;  // a decision sees those for `needs`; a need without any is KONDUCTOR_ABSENT

  /// Makes a waiting claim that is younger than all others. The reference is valid until the claim is released.
  TestClaim& ask(std::string name) {
    TestClaim& made = claims_.emplace_back();
    made.name = std::move(name);
    last_created_ = std::max(now, last_created_ + 1);
    made.created = last_created_;
    return made;
  }
  /// Throws std::out_of_range if there is no such claim.
  TestClaim& claim(std::string_view name) {
    for (TestClaim& test_claim : claims_) {
      if (test_claim.name == name) return test_claim;
    }
    throw std::out_of_range("there is no claim " + std::string(name));
  }
  void release(const std::string& name) {
    const TestClaim* gone = &claim(name);
    claims_.remove_if([gone](const TestClaim& test_claim) { return &test_claim == gone; });
  }

  /// Adds a present object for the need with this id. As with a host, only a decision after the one that asked sees it.
  /// `json` has the need's fields as its keys. The reference is valid until the object is removed from `objects`.
  TestObject& show(std::string need_id, std::string json = "{}") {
    TestObject& made = objects.emplace_back();
    made.need_id = std::move(need_id);
    made.uid = "uid-" + std::to_string(++last_uid_);
    made.json = std::move(json);
    return made;
  }

  /// Calls the kind's decide. Changes nothing. Throws std::out_of_range if a claim sets a field that is not declared.
  [[nodiscard]] Decision decide() const;
  /// Applies a decision, as the operator does. An ended claim stays, with the state KONDUCTOR_ENDED.
  void apply(const Decision& decision);
  /// Decides, and applies the decision.
  Decision step() {
    Decision decision = decide();
    apply(decision);
    return decision;
  }

  /// Calls the kind's describe with all claims, as `kondctl why` does. `value` is that of KIND/NAME=VALUE. Throws
  /// std::out_of_range if the kind states no facts.
  [[nodiscard]] Description describe(std::string_view value = {}) const {
    return described(value, /*has_claims=*/true);
  }
  /// The same without claims, as for a Gate: the kind must answer by `status` and `state`.
  [[nodiscard]] Description describe_stored(std::string_view value = {}) const {
    return described(value, /*has_claims=*/false);
  }

  /// All claims, the oldest first.
  [[nodiscard]] const std::list<TestClaim>& claims() const { return claims_; }
  [[nodiscard]] Names holders() const { return names_of(&TestClaim::holds); }
  [[nodiscard]] Names waiting() const { return names_of(&TestClaim::waits); }

 private:
  [[nodiscard]] Names names_of(bool (TestClaim::*is)() const) const {
    Names names;
    for (const TestClaim& test_claim : claims_) {
      if ((test_claim.*is)()) names.push_back(test_claim.name);
    }
    return names;
  }
  [[nodiscard]] std::vector<const TestClaim*> in_order() const;
  template <class Call>
  std::int32_t with_input(const std::vector<const TestClaim*>& order, Call call) const;
  [[nodiscard]] Description described(std::string_view value, bool has_claims) const;
  void carry_out(const Verdict& verdict, bool is_state_stored);

  const konductor_kind* kind_;
  std::list<TestClaim> claims_;
  std::int64_t last_created_ = 0;
  std::int64_t last_token_ = 0;
  std::int64_t last_uid_ = 0;
};

// ---------------------------------------------------------------- implementation

inline std::vector<const TestClaim*> World::in_order() const {
  std::vector<const TestClaim*> order;
  for (const TestClaim& test_claim : claims_) {
    if (test_claim.state != KONDUCTOR_ENDED || kind_->mode == KONDUCTOR_MODE_COUNTED) order.push_back(&test_claim);
  }
  // NOLINTNEXTLINE(modernize-use-ranges): C++17
  std::stable_sort(order.begin(), order.end(), [](const TestClaim* lhs, const TestClaim* rhs) {
    if (lhs->is_known != rhs->is_known) return lhs->is_known;
    if (lhs->priority != rhs->priority) return lhs->priority > rhs->priority;
    return lhs->created < rhs->created;
  });
  return order;
}

template <class Call>
std::int32_t World::with_input(const std::vector<const TestClaim*>& order, Call call) const {
  std::list<detail::ShownClaim> shown;
  std::vector<const konductor_claim*> pointers;
  pointers.reserve(order.size());
  for (const TestClaim* test_claim : order) pointers.push_back(&shown.emplace_back(*kind_, *test_claim).raw);

  konductor_input input{};
  input.struct_size = sizeof(input);
  input.max_grants = max_grants;
  input.failures_in_a_row = failures_in_a_row;
  input.namespace_name = str(namespace_name);
  input.name = str(primitive_name);
  input.uid = str(primitive_name);
  input.generation = generation;
  input.created = created;
  input.spec = str(spec);
  input.state = str(state);
  input.now = now;
  input.claims = pointers.data();
  input.claim_count = pointers.size();
  return call(input);
}

inline Decision World::decide() const {
  detail::Recorder recorder{in_order(), {}};
  const konductor_sink sink = recorder.sink();
  const std::vector<konductor_observed> answers = detail::answers_to(needs, objects);
  std::vector<const konductor_observed*> pointers;
  pointers.reserve(answers.size());
  for (const konductor_observed& answer : answers) pointers.push_back(&answer);
  const auto call = [&](konductor_input input) {
    input.observed = pointers.data();
    input.observed_count = pointers.size();
    return kind_->decide(&input, &sink);
  };
  recorder.decision.is_understood = with_input(recorder.claims, call) == 0;
  return std::move(recorder.decision);
}

inline Description World::described(std::string_view value, bool has_claims) const {
  detail::FactsRecorder recorder{{}, now, {}};
  if (has_claims) recorder.claims = in_order();
  // NOLINTNEXTLINE(modernize-use-ranges): C++17
  std::stable_partition(recorder.claims.begin(), recorder.claims.end(),
                        [](auto* test_claim) { return test_claim->holds(); });
  const konductor_facts_sink sink = recorder.sink();
  const auto call = [&](const konductor_input& input) {
    const konductor_question question{sizeof(question), has_claims ? 1 : 0, &input, str(status), str(value), {}};
    return detail::facts_of(*kind_).describe(&question, &sink);
  };
  recorder.description.is_understood = with_input(recorder.claims, call) == 0;
  return std::move(recorder.description);
}

inline void World::apply(const Decision& decision) {
  if (!decision.is_understood) return;
  const bool is_state_stored = !decision.state || *decision.state == state;
  if (decision.state) state = *decision.state;
  status = detail::merged(status, decision.status);
  needs = decision.needs;
  for (const Verdict& verdict : decision.verdicts) carry_out(verdict, is_state_stored);
  if (decision.granted().size() >= max_grants) return;  // the next decision may grant more
  for (TestClaim& test_claim : claims_) {
    if (test_claim.waits() && test_claim.no_wait && decision.of(test_claim.name).kind != KONDUCTOR_SATISFIED)
      test_claim.state = KONDUCTOR_ENDED;
  }
}

inline void World::carry_out(const Verdict& verdict, bool is_state_stored) {
  TestClaim& test_claim = claim(verdict.claim);
  test_claim.reason = verdict.reason;
  switch (verdict.kind) {
    case KONDUCTOR_GRANT_CONSUME: test_claim.units = 0; [[fallthrough]];
    case KONDUCTOR_GRANT:
      test_claim.state = KONDUCTOR_GRANTED;
      test_claim.given = verdict.given;
      test_claim.granted_at = now;
      test_claim.token = ++last_token_;
      break;
    case KONDUCTOR_REVOKE: test_claim.state = KONDUCTOR_REVOKING; break;
    case KONDUCTOR_DENY: test_claim.state = KONDUCTOR_ENDED; break;
    case KONDUCTOR_FINISH:
    case KONDUCTOR_SATISFIED:
      if (is_state_stored) test_claim.state = KONDUCTOR_ENDED;
      break;
    case KONDUCTOR_DISCARD:
      if (is_state_stored) release(verdict.claim);
      break;
    default: break;
  }
}

}  // namespace konductor::plugin::testing
