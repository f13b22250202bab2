#pragma once

#include "kondctl/claim/claim_codec.hpp"

#include <string>

namespace konductor::kondctl::test {

/// A claim on the primitive x of namespace `team`.
inline ClaimSnapshot claim(const std::string& name, const std::string& holder, runtime::Phase phase,
                           const std::string& ns = "team") {
  ClaimSnapshot view;
  view.claim.name = {ns, name};
  view.claim.primitive = {"team", "x"};
  view.claim.holder = holder;
  view.claim.phase = phase;
  return view;
}

}  // namespace konductor::kondctl::test
