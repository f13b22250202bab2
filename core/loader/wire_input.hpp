#pragma once

#include "core/loader/wire.hpp"

#include <konductor/plugin.h>

#include <vector>

namespace konductor::core {

/// Appends the input of a decision. Its structs must be of this host's ABI.
void write_input(WireWriter& to, const konductor_input& input);

/// Reads what write_input() wrote. It keeps its buffers from one decision to the next.
class InputReader {
 public:
  /// Returns null if the rest of the bytes is not exactly one input. The result points into this object and into the
  /// bytes, and is valid until the next call.
  const konductor_input* read(WireReader& from);

 private:
  void read_claims(WireReader& from);
  void read_observed(WireReader& from);

  konductor_input input_{};
  std::vector<konductor_claim> claims_;
  std::vector<const konductor_claim*> claim_pointers_;
  std::vector<konductor_value> values_;
  std::vector<konductor_observed> observed_;
  std::vector<const konductor_observed*> observed_pointers_;
  std::vector<konductor_partition> partitions_;
};

}  // namespace konductor::core
