#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"

#include <string>

namespace konductor::kondctl::test {

/// A claim on the primitive x of namespace `team`.
inline ClaimSnapshot claim(const std::string& name, const std::string& holder, core::Phase phase,
                           const std::string& ns = "team") {
  ClaimSnapshot view;
  view.claim.metadata.name = {ns, name};
  view.claim.spec.primitive = {"team", "x"};
  view.claim.spec.holder = holder;
  view.claim.status.phase = phase;
  return view;
}

}  // namespace konductor::kondctl::test
