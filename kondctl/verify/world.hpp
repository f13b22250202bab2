#pragma once

#include "core/model/kind.hpp"
#include "kondctl/verify/schema.hpp"
#include "kondctl/verify/stored_state.hpp"
#include "kube/values/error.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace konductor::kondctl::verify {

/// A simulated primitive with its claims. It applies a plugin's decisions as the operator does, without an API server.
/// Every decision sees all claims, and every object that the plugin wants to observe is absent.
class World {
 public:
  /// What a decision has changed.
  struct Change {
    std::size_t grants = 0;
    bool ends_claim = false;
    bool holder_or_dependency = false;  // a holder was revoked, or the dependencies have changed
    bool state = false;
    bool status = false;

    [[nodiscard]] bool affects_next_decision() const {
      return grants > 0 || ends_claim || holder_or_dependency || state;
    }
  };

  World(const core::KindDeclaration& kind, std::string spec, std::uint32_t max_grants);  // `kind` must outlive it

  /// `schema` is that of a whole claim.
  void add_claims(std::size_t count, const nlohmann::json& schema, RandomSource& random);
  void end_some(RandomSource& random);  // deletes some random claims, and lets some holders report an outcome
  void advance(std::int64_t microseconds) { now_ += microseconds; }

  /// Calls the plugin's `decide`, without applying the result.
  [[nodiscard]] Result<core::Plan> decide() const { return decide(spec_, state_); }
  [[nodiscard]] Result<core::Plan> decide(const std::string& spec, const std::string& state) const;
  Change apply(const core::Plan& plan);
  /// Calls the plugin's `describe`. The kind must have one.
  [[nodiscard]] Result<core::Facts> describe_primitive(bool with_claims, std::string_view value) const;
  /// Returns the usage that kondctl would show: as the plugin states it, or else as derived from spec and status.
  [[nodiscard]] Result<core::Usage> usage() const;

  /// Returns status.phase as it would be after this plan.
  [[nodiscard]] std::string phase_after(const core::Plan& plan) const;
  [[nodiscard]] bool has_waiting_claim() const;
  [[nodiscard]] std::int64_t grants() const { return last_token_; }  // all so far
  [[nodiscard]] std::int64_t now() const { return now_; }
  [[nodiscard]] const std::string& spec() const { return spec_; }
  [[nodiscard]] const std::string& state() const { return state_; }
  /// Returns the first integer in any state so far that the API server would have changed.
  [[nodiscard]] const std::optional<RoundedInteger>& rounded() const { return rounded_; }
  [[nodiscard]] std::uint32_t max_grants() const { return max_grants_; }
  [[nodiscard]] std::string describe() const;  // the input of the next decision, as text for the report

 private:
  struct Claim {
    core::ClaimFacts facts;  // its string_views are unset: facts_of() points them at the members below
    std::string name;
    std::string key;  // "NAMESPACE/NAME"
    std::string participant;
    std::string outcome;  // what its holder has reported; empty: nothing yet
    std::string given;
    std::string reason;
    std::vector<core::FieldValue> fields;
  };

  static core::ClaimFacts facts_of(const Claim& claim);
  [[nodiscard]] core::Observation observation(std::span<const core::ClaimFacts> claims) const;
  void apply_verdict(const core::Verdict& verdict, Change& change);

  const core::KindDeclaration& kind_;
  std::string spec_;
  std::string state_ = "{}";
  std::optional<RoundedInteger> rounded_;
  std::string status_;
  std::string phase_;         // the last status.phase that a decision has set
  std::uint32_t max_grants_;  // in one decision
  std::int64_t now_;          // microseconds since the epoch
  std::int64_t last_token_ = 0;
  std::size_t claims_made_ = 0;
  std::vector<Claim> claims_;  // by priority and age
  std::vector<core::Dependency> dependencies_;
};

}  // namespace konductor::kondctl::verify
