#pragma once

#include "tests/sim/kind_under_test.hpp"
#include "tests/sim/oracle.hpp"
#include "tests/sim/world.hpp"

#include <cstdint>
#include <memory>
#include <string>

namespace konductor::sim {

/// A workload starts its work with a grant.
struct WorkStart {
  std::string actor;
  std::string uid;  // of the claim
  std::int64_t token = 0;
  std::string given;
  std::uint64_t process_began = 0;  // the API server's revision when this process of kondctl started
};

/// Checks what one kind promises beyond the grant protocol, in one world with one primitive. It reports each breach to
/// the oracle, and must not outlive the world or the oracle.
class Promises {
 public:
  Promises() = default;
  Promises(const Promises&) = delete;
  Promises& operator=(const Promises&) = delete;
  virtual ~Promises() = default;

  virtual void on_primitive(const Commit& /*commit*/) {}
  virtual void on_claim(const Commit& /*commit*/) {}
  virtual void on_start(const WorkStart& /*start*/) {}
};

/// No key is granted after its success was reported, and only a recorded success makes a claim DoneAlready.
std::unique_ptr<Promises> once_promises(const World& world, Oracle& oracle);
/// Each failure counts once, and before its units are free. Nothing is granted after too many failures.
std::unique_ptr<Promises> failure_promises(const World& world, Oracle& oracle);
/// Grants and starts keep their bounds in every span of time, and each grant starts work at most once.
std::unique_ptr<Promises> rate_promises(const World& world, Oracle& oracle);
/// Only a newer claim of the same key and namespace supersedes a claim, and only as spec.perKey.whenBusy says.
std::unique_ptr<Promises> key_promises(Oracle& oracle, std::string when_busy);

}  // namespace konductor::sim
