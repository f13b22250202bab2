#pragma once

#include "kondctl/claim/claim_codec.hpp"
#include "kondctl/why/survey.hpp"

#include <functional>
#include <optional>
#include <span>

namespace konductor::kondctl {

/// For a `run` inside a `run`: says on stderr if the wait for a claim is part of a deadlock. It first looks after 30 s,
/// and then ever less often, because each look lists all claims.
class CircleLook {
 public:
  /// Returns the claim that waits at the moment, or null.
  using Awaited = std::function<const ClaimWish*()>;

  CircleLook(Session& session, std::span<const core::KindDeclaration> kinds, Awaited awaited);

 private:
  void plan();
  void look();
  void judge();

  Session& session_;
  Catalogue catalogue_;
  Awaited awaited_;
  kube::BootTimer timer_;
  kube::Duration pause_;
  std::optional<Survey> survey_;
};

}  // namespace konductor::kondctl
