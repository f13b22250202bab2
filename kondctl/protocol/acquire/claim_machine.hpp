#pragma once

#include "core/model/reservation.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/machine/driver_interface.hpp"
#include "kondctl/protocol/machine/exit_codes.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace konductor::kondctl {

/// For so long kondctl tries to delete a claim that it gives up, also beyond --timeout. A claim that is left behind may
/// be granted, and would then block others for its whole TTL.
inline constexpr Duration withdrawal_timeout = std::chrono::seconds{5};

/// Whether claims of ended processes were in the way of a claim (claim/orphans.hpp).
enum class Orphans { unknown, none, deleted };

struct ClaimSettings : MachineSettings {
  Duration default_ttl = core::default_claim_ttl;
  Duration waited{0};         // the part of --timeout that was over when the machine started, for messages
  bool stays_in_line = true;  // after SIGTERM the waiting claim of a Pod stays
  /// Begins to delete the orphans of the wish's kind, unless that has begun. Only deletions after `since` count for the
  /// result. A wish with a mark needs this function.
  std::function<Orphans(const ClaimRequest& request, MonoTime since)> delete_orphans;
  /// Returns words for the place in line of the waiting claim with this UID. `claims` is a list of the primitive's
  /// claims. `primitive` is as it was when the claim was created. If this function is absent, kondctl does not list the
  /// claims.
  std::function<std::string(const nlohmann::json& primitive, const nlohmann::json& claims, const std::string& uid)>
      describe_position;
};

/// The result of a ClaimMachine.
struct ClaimOutcome {
  ExitCode code = ExitCode::failed;
  std::string message;  // for people; empty if granted
  /// The granted claim.
  struct Grant {
    std::string uid;
    std::int64_t token = 0;
    std::int64_t units = 1;
    Duration ttl{0};
    core::ClaimLifetime lifetime = core::ClaimLifetime::ttl;              // `pod`: it lasts until its Pod has ended
    core::ClaimLifetime of_primitive = core::ClaimLifetime::unspecified;  // spec.lifetime of the primitive
    MonoTime lost_at;                    // the claim is lost then, unless it is renewed
    bool adopted = false;                // an earlier process of this holder had created it
    std::uint64_t watch = 0;             // id of the watch that still runs on the claim; 0: none does
    std::string claim = {};              // its name, which is not always the wished one
    std::string given = {};              // the value of the grant
    bool is_used_up = false;             // nothing is held, so there is nothing to renew, to lose or to release
    MonoTime void_at = MonoTime::max();  // no work may start after this time
    std::int64_t remainder = 0;          // reported units that were not counted
  };
  std::optional<Grant> grant = std::nullopt;
  bool is_done_already = false;    // no grant, because somebody else has done the work
  bool leaves_claim = false;       // the claim could not be withdrawn, and the message says so
  std::int64_t retry_after_s = 0;  // from the denial; 0: it names no time
  ErrorCause cause = {};
};

/// How a claim stands while its machine runs.
struct ClaimStanding {
  bool is_queued = false;     // the operator has answered that it waits
  bool is_withdrawn = false;  // the machine has given up, and deletes the claim
  core::ReservationState reservation = core::ReservationState::waiting;
  core::WorkAge work;    // known once the claim exists
  std::string uid = {};  // likewise
};

struct ClaimStep : MachineStep {
  std::optional<ClaimOutcome> finish;  // set once, when the machine has ended
  std::optional<std::string> claim;    // UID of the claim that this process uses or deletes from now on
  std::string claim_name;              // the name of the claim, which is not always the wished one
  std::string waiting;                 // the note that says why there is no grant yet; empty: none does
};

/// Gets one claim. Looks up the primitive, creates the claim or finds an existing one, and watches it until it is
/// decided. If the machine gives up, it withdraws the claim. It does not look up a primitive in another namespace: the
/// status of the claim then says all that the machine needs.
class ClaimMachine {
 public:
  using Outcome = ClaimOutcome;

  ClaimMachine(ClaimRequest request, ClaimSettings settings, MonoTime started);
  ~ClaimMachine();
  ClaimMachine(ClaimMachine&&) noexcept;
  ClaimMachine& operator=(ClaimMachine&&) noexcept;

  [[nodiscard]] ClaimStep resume(const MachineEvent& event, Now now);
  /// Lets a claim that is announced or reserved ask for its grant, in the next resume(). `enclosing` is that of
  /// ClaimRequest by now.
  void confirm(std::vector<std::string> enclosing);
  [[nodiscard]] ClaimStanding standing() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace konductor::kondctl
