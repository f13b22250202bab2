#pragma once

#include "core/loader/wire.hpp"

#include <konductor/plugin.h>

#include <vector>

namespace konductor::core {

/// Encodes the input of a plugin call for the child process. Its structs must be of this host's ABI version.
void write_input(WireWriter& to, const konductor_input& input);

/// Decodes what write_input() wrote. It reuses its buffers from one call to the next.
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
