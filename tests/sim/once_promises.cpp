#include "kube/values/json_fields.hpp"
#include "tests/sim/promises.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <vector>

namespace konductor::sim {
namespace {

using Json = nlohmann::json;

/// All times in this class are revisions of the API server.
class OncePromises final : public Promises {
 public:
  OncePromises(const World& world, Oracle& oracle) : world_(world), oracle_(oracle) {}

  void on_primitive(const Commit& commit) override {
    const bool is_reset = commit.before && commit.after &&
                          text_in(*commit.before, "spec", "since") != text_in(*commit.after, "spec", "since");
    if (!commit.before || !commit.after || is_reset) forgettings_.push_back(commit.revision);
    if (!commit.before || !commit.after) exists_since_ = commit.after ? commit.revision : never;
    state_ = commit.after ? commit.after->value(Json::json_pointer("/status/state"), Json{}).dump() : "";
    for (auto& [uid, claim] : claims_) note_if_stored(claim);
    for (const Json& entry : newly_recorded(commit)) check_grant(commit, entry.at("uid").get<std::string>());
  }

  void on_claim(const Commit& commit) override {
    const Json& object = commit.after ? *commit.after : *commit.before;
    Claim& claim = claims_[kube::text_at(object, "metadata.uid")];
    if (!commit.before) claim = {.key = text_in(object, "spec", "key"), .created = commit.revision};
    if (!commit.before || is_terminal_phase(phase_of(*commit.before))) return;
    if (claim.reported == never && !text_in(object, "spec", "outcome").empty()) {
      claim.reported = commit.revision;
      claim.succeeded = text_in(object, "spec", "outcome") == "Succeeded";
      note_if_stored(claim);
    }
    if (commit.after && !is_terminal_phase(phase_of(object))) return;
    claim.ended = commit.revision;
    if (!commit.after) return on_deleted(commit, claim);
    if (reason_of(object) == core::done_already) check_done_already(commit, claim);
    if ((phase_of(object) == "Finished") != (claim.reported != never))
      oracle_.violated(commit, "only a holder with an outcome ends as Finished, and it ends in no other way");
    if (claim.succeeded && is_owed(claim)) oracle_.violated(commit, "ends before its success is stored");
  }

  void on_start(const WorkStart& start) override {
    if (claims_[start.uid].reported <= start.process_began)
      oracle_.report(start.actor + " starts its command with a claim that has an outcome already");
  }

 private:
  static constexpr std::uint64_t never = ~std::uint64_t{0};

  struct Claim {
    std::string key;
    std::uint64_t created = 0;
    std::uint64_t reported = never;
    std::uint64_t ended = never;
    bool succeeded = false;
    bool stored = false;   // the state has named its key at some time since it succeeded
    bool is_lost = false;  // it was deleted before that, in a way that Konductor cannot prevent
  };

  void note_if_stored(Claim& claim) const {
    if (claim.succeeded && state_.contains('"' + claim.key + '"')) claim.stored = true;
  }

  /// Returns whether the success has yet to be stored. While no Once exists, there is nowhere to store it.
  [[nodiscard]] bool is_owed(const Claim& claim) const { return !claim.stored && exists_since_ < claim.reported; }

  void on_deleted(const Commit& commit, Claim& claim) {
    if (!claim.succeeded) return;
    // A DELETE that was sent before the report can arrive after it.
    claim.is_lost = commit.actor == "user" || commit.actor == namespace_controller || world_.sent_at() < claim.reported;
    if (!claim.is_lost && is_owed(claim)) oracle_.violated(commit, "is deleted before its success is stored");
  }

  void check_grant(const Commit& commit, const std::string& uid) {
    const std::string& key = claims_[uid].key;
    for (const auto& [other, claim] : claims_) {
      if (claim.key == key && claim.succeeded && claim.reported > forgettings_.back() && !claim.is_lost)
        oracle_.violated(commit, "grants " + key + " after its success, which claim " + other + " reported");
    }
  }

  // The answer is true if it was true at any time since the claim asked. A holder that outlasts a reset, or the Once
  // itself, is recorded afterwards.
  void check_done_already(const Commit& commit, const Claim& waiter) {
    const auto later = std::ranges::upper_bound(forgettings_, waiter.created);
    const std::uint64_t forgotten = later == forgettings_.begin() ? 0 : *std::prev(later);
    const bool is_done = std::ranges::any_of(claims_, [&](const auto& named) {
      const Claim& claim = named.second;
      return claim.key == waiter.key && claim.stored && claim.ended > forgotten;
    });
    if (!is_done)
      oracle_.violated(commit, "is told that " + waiter.key + " is done already, without a recorded success");
  }

  const World& world_;
  Oracle& oracle_;
  std::map<std::string, Claim> claims_;     // by UID
  std::vector<std::uint64_t> forgettings_;  // the Once was created, deleted or reset
  std::uint64_t exists_since_ = never;
  std::string state_;  // as it is stored now
};

}  // namespace

std::unique_ptr<Promises> once_promises(const World& world, Oracle& oracle) {
  return std::make_unique<OncePromises>(world, oracle);
}

}  // namespace konductor::sim
