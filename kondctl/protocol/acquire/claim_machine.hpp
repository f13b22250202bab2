#pragma once

#include "core/model/primitive.hpp"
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
#include <vector>

namespace konductor::kondctl {

/// How long kondctl tries to delete a claim that it gives up, even after --timeout. A claim that is left behind may be
/// granted, and would then block others for its whole TTL.
inline constexpr Duration withdrawal_timeout = std::chrono::seconds{5};

/// The result of deleting the claims of dead processes (create/orphans.hpp). `unknown`: the search is still running.
enum class Orphans { unknown, none, deleted };

/// What a command does with the time at which its primitive closes. With `stops`, it fails if that time is unknown.
enum class ClosingUse { none, shows, stops };

struct ClaimSettings : MachineSettings {
  ClosingUse closing_use = ClosingUse::none;
  Duration default_ttl = core::default_claim_ttl;
  Duration waited{0};        // the part of --timeout that was over when the machine started, for messages
  bool stays_queued = true;  // after SIGTERM the waiting claim of a Pod stays
  /// Starts to delete the orphans of the request's kind, unless that has started. Only deletions after `since` count
  /// for the result. Required if the request has a ProcessMark.
  std::function<Orphans(const ClaimRequest& request, MonoTime since)> delete_orphans;
  /// Takes the script of an existing claim. If this function is absent, all scripts share the claim.
  std::function<ScriptState(const std::string& script)> state_of_script;
  /// Describes the queue position of the waiting claim with this UID. `claims` is a LIST of the primitive's claims, and
  /// `primitive` was read before the create. If this function is absent, kondctl does not list the claims.
  std::function<std::string(const nlohmann::json& primitive, const nlohmann::json& claims, const std::string& uid)>
      describe_position;
  /// Returns the plugin's message if the primitive has recorded that the request's work is done, so that no claim is
  /// needed. If this function is absent, only the operator finds that out.
  std::function<std::optional<std::string>(const ClaimRequest& request, const core::Primitive& primitive)> find_done;
};

struct ClaimOutcome {
  ExitCode code = ExitCode::failed;
  std::string message;  // for the user; empty if granted
  struct Grant {
    std::string uid;
    std::int64_t token = 0;  // the fencing token
    std::int64_t units = 1;
    Duration ttl{0};
    core::ClaimLifetime lifetime = core::ClaimLifetime::ttl;  // `pod`: it lasts until its Pod has ended
    MonoTime lost_at;                                         // the claim is lost then, unless it is renewed
    bool adopted = false;                                     // an earlier process of this holder had created it
    std::uint64_t watch = 0;              // id of the watch that still runs on the claim; 0: none does
    std::string claim = {};               // the claim's name, which may differ from the requested one
    std::string given = {};               // what the primitive has assigned, such as a device's name
    bool is_used_up = false;              // the units were consumed: nothing is left to renew or release
    MonoTime start_by = MonoTime::max();  // no work may start after this time
    std::int64_t remainder = 0;           // reported units that were not counted
    bool outlasts_command = false;        // this process has not taken the grant, and releases it only if it is lost
    bool takes_outcome = false;           // see core::reports_outcome_annotation
    std::optional<core::Schedule> schedule = {};
    std::string resource_version = {};             // of the claim, when the grant was seen
    std::optional<kube::WallTime> closes_at = {};  // absent: never, or unknown, or ClosingUse::none
  };
  std::optional<Grant> grant = std::nullopt;
  bool is_done_already = false;    // no grant, because somebody else has done the work
  bool leaves_claim = false;       // the claim could not be withdrawn, and the message says so
  std::int64_t retry_after_s = 0;  // from the denial; 0: it names no time
  ErrorCause cause = {};
};

/// What a running ClaimMachine knows about its claim.
struct AcquireState {
  bool is_queued = false;     // the operator has seen the claim, and it waits
  bool has_verdict = false;   // it is queued, and not only because the operator has yet to decide
  bool is_withdrawn = false;  // the machine has given up, and deletes the claim
  core::ReservationState reservation = core::ReservationState::waiting;
  core::WorkAge work;                           // when the work was created; known once the claim exists
  std::string user = {};                        // ClaimRequest::user
  std::string uid = {};                         // known once the claim exists
  std::optional<std::string> undecidable = {};  // why the operator cannot decide on the queued claim
};

struct ClaimStep : MachineStep {
  std::optional<ClaimOutcome> finish;  // set once, when the machine has ended
  std::optional<std::string> claim;    // UID of the claim that this process uses or deletes from now on
  std::string claim_name;              // differs from the requested name if another owner has that
  std::string waiting;                 // the note of this step that says why there is no grant yet, if any
};

/// The state machine that acquires one claim. It reads the primitive, creates or adopts the claim, and watches the
/// claim until it is granted or refused. If the machine gives up, it withdraws (deletes) the claim. It does not read a
/// primitive in another namespace: the claim's status then has all that the machine needs.
///
/// The stages, in their order:
/// 1. looking_up: GET the primitive. With --wait, poll for a while if it does not exist (AbsenceTimer).
/// 2. creating: ClaimCreator creates the claim, or adopts the claim of an earlier process of the same holder. If
///    another host uses that claim, Standby waits until the claim has ended.
/// 3. waiting: GrantWait watches the claim. If the claim is of no use any more, the machine returns to stage 2.
/// 4. withdrawing, only if the machine gives up: Withdrawal deletes the claim, so that it is not granted later.
class ClaimMachine {
 public:
  using Outcome = ClaimOutcome;

  ClaimMachine(ClaimRequest request, ClaimSettings settings, MonoTime started);
  ~ClaimMachine();
  ClaimMachine(ClaimMachine&&) noexcept;
  ClaimMachine& operator=(ClaimMachine&&) noexcept;

  [[nodiscard]] ClaimStep resume(const MachineEvent& event, Now now);
  /// Makes a claim that was only announced or reserved (core::Intent) request its grant in the next resume().
  /// `enclosing` has the UIDs of the claims that stay held while it waits.
  void confirm(std::vector<std::string> enclosing);
  [[nodiscard]] AcquireState state() const;

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

/// Returns what a ClaimMachine reads before it creates its claim. These reads do not depend on each other.
[[nodiscard]] std::vector<kube::Request> first_reads(const ClaimRequest& request);

}  // namespace konductor::kondctl
