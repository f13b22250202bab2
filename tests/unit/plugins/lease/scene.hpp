#pragma once

#include "lease/decide.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace konductor::lease {

/// A Lease and its claims; the host's part is done by hand: what was decided is carried out, and time passes.
class Scene {
 public:
  struct Asks {
    std::int64_t priority = 0;
    bool no_wait = false;
    bool preemptible = true;
    std::string holder = {};  // empty: as the claim's name
    std::string ns = {};
  };
  struct Claim {
    std::string name;
    std::string holder;
    std::string successor;
    order::Claim request;
    bool revoking = false;
    bool preemptible = true;
    std::int64_t granted_at = 0;
    std::int64_t token = 0;
    std::string ns = {};
  };

  explicit Scene(Spec spec = {}) : spec_(spec) {}

  void ask(const std::string& name, const Asks& asks) {
    now_ += second;
    claims_.push_back({.name = name,
                       .holder = asks.holder.empty() ? name : asks.holder,
                       .successor = {},
                       .request = {.no_wait = asks.no_wait, .priority = asks.priority, .created = now_},
                       .preemptible = asks.preemptible,
                       .ns = asks.ns});
  }
  void ask(const std::string& name, std::int64_t priority = 0) { ask(name, Asks{.priority = priority}); }
  void end(const std::string& name) {
    std::erase_if(claims_, [&](const Claim& claim) { return claim.name == name; });
  }
  void hand_over(const std::string& to) {
    if (Claim* held = holding()) held->successor = to;
  }
  void wait(std::int64_t time) { now_ += time; }

  /// One decision, carried out as the host does it.
  Decision decide() {
    sort();
    const Decision decision = lease::decide(spec_, state_, seen(), true, now_);
    state_ = decision.state;
    if (decision.grant) {
      Claim& granted = claims_[*decision.grant];
      granted.request.holds = true;
      granted.granted_at = now_;
      granted.token = ++last_token_;
    }
    if (decision.revoke) claims_[*decision.revoke].revoking = true;
    std::erase_if(claims_, [](const Claim& claim) { return !claim.request.holds && claim.request.no_wait; });
    return decision;
  }

  /// Decides until nothing changes any more; gives the name of the holder, "" without one.
  std::string settle() {
    for (int round = 0; round < 5; ++round) {
      const State before = state_;
      const Decision decision = decide();
      if (!decision.grant && !decision.revoke && state_ == before) break;
    }
    const Claim* held = holding();
    return held == nullptr ? "" : held->name;
  }

  [[nodiscard]] bool is_revoking() {
    const Claim* held = holding();
    return held != nullptr && held->revoking;
  }
  [[nodiscard]] Claim* holding() {
    const auto held = std::ranges::find_if(claims_, [](const Claim& claim) { return claim.request.holds; });
    return held == claims_.end() ? nullptr : &*held;
  }
  [[nodiscard]] const std::vector<Claim>& claims() const { return claims_; }
  [[nodiscard]] const State& state() const { return state_; }

  static constexpr std::int64_t second = 1'000'000;

 private:
  void sort() {
    std::ranges::stable_sort(claims_, [](const Claim& left, const Claim& right) {
      return left.request.priority != right.request.priority ? left.request.priority > right.request.priority
                                                             : left.request.created < right.request.created;
    });
  }
  [[nodiscard]] std::vector<ClaimIn> seen() const {
    std::vector<ClaimIn> claims;
    for (const Claim& from : claims_) {
      claims.push_back({.name = from.name,
                        .holder = from.holder,
                        .request = from.request,
                        .revoking = from.revoking,
                        .preemptible = from.preemptible,
                        .successor = from.successor,
                        .granted_at = from.granted_at,
                        .token = from.token});
      claims.back().request.ns = from.ns;
    }
    return claims;
  }

  Spec spec_;
  State state_;
  std::vector<Claim> claims_;
  std::int64_t now_ = 1'000 * second;
  std::int64_t last_token_ = 0;
};

}  // namespace konductor::lease
