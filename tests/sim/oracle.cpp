#include "tests/sim/oracle.hpp"

#include "core/model/kind.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace konductor::sim {
namespace {

using Json = nlohmann::json;

const kube::Resource pods{"", "v1", "pods"};

std::int64_t number_in(const Json& object, const char* section, const char* key, std::int64_t otherwise) {
  const auto found = object.find(section);
  return found != object.end() && found->is_object() ? found->value(key, otherwise) : otherwise;
}

kube::NamespacedName name_of(const Json& object) {
  return {object.at("metadata").at("namespace").get<std::string>(), object["metadata"].at("name").get<std::string>()};
}

/// The rule of docs/reference/claim-api.md, for a claim that has just been granted.
bool must_be_confirmed(const Json& claim) {
  const std::string renewed = text_in(claim, "spec", "renewTime");
  const auto promise = claim.value(Json::json_pointer("/metadata/annotations/sync.konductor.io~1confirms"), "");
  if (promise != (renewed.empty() ? "created" : renewed) || text_in(claim, "status", "lifetime") == "Pod") return false;
  const auto waited = kube::parse_rfc3339(text_in(claim, "status", "grantedAt")).value() -
                      kube::parse_rfc3339(text_in(claim, "metadata", "creationTimestamp")).value();
  return waited > std::chrono::seconds{3} &&
         kube::parse_duration(text_in(claim, "status", "ttl")).value() > time_to_confirm;
}

}  // namespace

std::string text_in(const Json& object, const char* section, const char* key) {
  const auto found = object.find(section);
  if (found == object.end() || !found->is_object()) return {};
  const auto value = found->find(key);
  return value != found->end() && value->is_string() ? value->get<std::string>() : std::string{};
}

std::string phase_of(const Json& claim) {
  std::string phase = text_in(claim, "status", "phase");
  return phase.empty() ? "Pending" : phase;
}

std::string reason_of(const Json& claim) {
  for (const Json& one : claim.value(Json::json_pointer("/status/conditions"), Json::array())) {
    if (one.value("type", "") == "Granted") return one.value("reason", "");
  }
  return {};
}

const Json& pending_of(const ObjectPtr& primitive) {
  static const Json none = Json::array();
  if (!primitive) return none;
  static const Json::json_pointer path("/status/ledger/pending");
  return primitive->contains(path) ? primitive->at(path) : none;
}

std::vector<Json> newly_recorded(const Commit& commit) {
  std::set<std::int64_t> known;
  for (const Json& entry : pending_of(commit.before)) known.insert(entry.at("token").get<std::int64_t>());
  std::vector<Json> added;
  for (const Json& entry : pending_of(commit.after)) {
    if (!known.contains(entry.at("token").get<std::int64_t>())) added.push_back(entry);
  }
  return added;
}

bool is_held_phase(const std::string& phase) {
  return phase == "Granted" || phase == "Revoking";
}

bool is_terminal_phase(const std::string& phase) {
  return phase == "Expired" || phase == "Revoked" || phase == "Denied" || phase == "Finished";
}

void Oracle::violated(const Commit& commit, const std::string& what) {
  violations_.push_back(kube::to_rfc3339_micro(commit.when) + " " + kube::to_string(commit.resource) + " " +
                        kube::to_string(commit.object) + " by " + commit.actor + " at revision " +
                        std::to_string(commit.revision) + ": " + what);
}

kube::NamespacedName Oracle::primitive_of(const Json& claim) const {
  const std::string other = text_in(claim, "spec", "namespace");
  return {other.empty() ? name_of(claim).ns : other, text_in(claim, "spec", kind_.declaration.primitive_field.c_str())};
}

bool Oracle::pod_is_dead(const Json& claim) const {
  static const Json::json_pointer path("/spec/pod/uid");
  if (!claim.contains(path)) return false;
  const kube::NamespacedName name{claim["metadata"]["namespace"].get<std::string>(),
                                  claim["spec"]["pod"].at("name").get<std::string>()};
  const ObjectPtr pod = model_.find(pods, name);
  if (!pod || uid_of(*pod) != claim.at(path).get<std::string>()) return true;
  const std::string phase = phase_of(*pod);
  return phase == "Succeeded" || phase == "Failed";
}

std::chrono::microseconds Oracle::ttl_of(const Json& claim) const {
  return ttl_under(claim, model_.find(kind_.declaration.primitive_resource(), primitive_of(claim)));
}

std::chrono::microseconds Oracle::ttl_under(const Json& claim, const ObjectPtr& primitive) {
  if (const auto granted = kube::parse_duration(text_in(claim, "status", "ttl"))) return *granted;
  std::chrono::microseconds ttl = std::chrono::minutes{10};
  if (primitive) {
    if (const auto most = kube::parse_duration(text_in(*primitive, "spec", "ttl"))) ttl = *most;
  }
  if (const auto own = kube::parse_duration(text_in(claim, "spec", "ttl"))) ttl = std::min(ttl, *own);
  return ttl;
}

std::chrono::microseconds Oracle::last_sign(const std::string& uid, std::uint64_t revision) const {
  std::chrono::microseconds last{0};
  const auto found = signs_.find(uid);
  if (found == signs_.end()) return last;
  for (const Sign& sign : found->second) {
    if (sign.revision <= revision) last = sign.elapsed;
  }
  return last;
}

ObjectPtr Oracle::claim_of(const Json& entry) const {
  const std::string key = entry.at("claim").get<std::string>();
  const std::size_t slash = key.find('/');
  const ObjectPtr claim =
      model_.find(kind_.declaration.claim_resource(), {key.substr(0, slash), key.substr(slash + 1)});
  return claim && uid_of(*claim) == entry.at("uid").get<std::string>() ? claim : nullptr;
}

void Oracle::on_commit(const Commit& commit) {
  if (commit.resource == kind_.declaration.primitive_resource()) on_primitive(commit);
  if (commit.resource == kind_.declaration.claim_resource()) on_claim(commit);
}

void Oracle::on_primitive(const Commit& commit) {
  History& history = histories_[commit.object];
  if (!commit.before) history.consumed = 0;
  if (!commit.before || !commit.after) history.lives_since = commit.revision;
  if (!commit.before) history.specs.clear();
  if (commit.before) history.before_last = commit.before;
  if (commit.after && (history.specs.empty() || history.specs.back()->at("spec") != commit.after->at("spec")))
    history.specs.push_back(commit.after);
  if (!commit.after || !commit.before) return;
  const std::vector<Json> added = newly_recorded(commit);
  check_dropped(commit);
  if (added.empty()) return;
  check_access(commit, added);
  on_record(commit, added);
}

void Oracle::check_dropped(const Commit& commit) {
  std::set<std::int64_t> kept;
  for (const Json& entry : pending_of(commit.after)) kept.insert(entry.at("token").get<std::int64_t>());
  for (const Json& entry : pending_of(commit.before)) {
    if (kept.contains(entry.at("token").get<std::int64_t>())) continue;
    const ObjectPtr claim = claim_of(entry);
    if (claim && phase_of(*claim) == "Pending")
      violated(commit, "forgets a grant that was never published: " + entry.dump());
  }
}

void Oracle::on_record(const Commit& commit, const std::vector<Json>& added) {
  History& history = histories_[commit.object];
  const Json& spec = commit.after->at("spec");
  if (!kind_.readable(spec)) return violated(commit, "grants under a spec that cannot be read: " + spec.dump());
  std::vector<Holding> all = working(commit.object);
  std::set<std::string> uids;
  for (const Holding& holding : all) uids.insert(holding.key);
  for (const Json& entry : added) {
    const std::int64_t token = entry.at("token").get<std::int64_t>();
    if (token <= history.highest_token) {
      violated(commit, "token " + std::to_string(token) + " does not grow: " + std::to_string(history.highest_token));
    }
    // Few worlds create the primitive again at the very moment at which such a token would be repeated.
    if (commit.revision >= first_large_revision &&
        static_cast<std::uint64_t>(token) > (std::uint64_t{1} << 62U) + commit.revision)
      violated(commit, "token " + std::to_string(token) + " is ahead of the resourceVersions");
    history.highest_token = std::max(history.highest_token, token);
    history.recorded[token] = {entry.at("uid").get<std::string>(), entry.at("units").get<std::int64_t>(),
                               entry.value("given", "")};
    if (const std::string why = kind_.wrongly_given(spec, entry); !why.empty())
      violated(commit, why + ": " + entry.dump());
    recorded_by_[entry.at("uid").get<std::string>()] = {commit.actor, senders_step};
    check_stroke(commit, entry.at("uid").get<std::string>());
    const ObjectPtr claim = claim_of(entry);
    if (claim && is_held_phase(phase_of(*claim)))
      violated(commit, "records a claim that holds already: " + entry.dump());
    if (claim && entry.at("units") == 0) {
      history.consumed += number_in(*claim, "spec", kind_.declaration.units_field.c_str(), 1);
    }
  }
  std::set<std::string> in_ledger;
  for (const Json& entry : pending_of(commit.after)) {
    const std::string uid = entry.at("uid").get<std::string>();
    if (!in_ledger.insert(uid).second) violated(commit, "records a claim twice: " + entry.dump());
    const ObjectPtr claim = claim_of(entry);
    if (!claim || is_terminal_phase(phase_of(*claim)) || uids.contains(uid)) continue;
    if (entry.at("units") != 0)
      all.push_back({uid, entry.at("units").get<std::int64_t>(), claim, entry.value("given", "")});
  }
  history.at_last_grant = commit.after;
  if (const std::string why = kind_.too_much(spec, all); !why.empty())
    violated(commit, "a record grants too much: " + why);
  if (kind_.overdrawn) {
    const auto created = kube::parse_rfc3339(text_in(*commit.after, "metadata", "creationTimestamp")).value();
    // What it once allowed may have been used then: too much is what none of its specs would have allowed.
    std::string why;
    const bool always = std::ranges::all_of(history.specs, [&](const ObjectPtr& one) {
      if (!kind_.readable(one->at("spec"))) return true;
      why = kind_.overdrawn(one->at("spec"), history.consumed, commit.when - created);
      return !why.empty();
    });
    if (always) violated(commit, "a record consumes too much: " + why);
  }
  check_order(commit, added);
}

void Oracle::on_claim(const Commit& commit) {
  if (!commit.before) {
    signs_[uid_of(*commit.after)].push_back({commit.revision, commit.elapsed});
    created_at_[uid_of(*commit.after)] = commit.revision;
    const kube::NamespacedName primitive = primitive_of(*commit.after);
    lives_[uid_of(*commit.after)] = {.primitive = primitive, .elsewhere = name_of(*commit.after).ns != primitive.ns};
    return;
  }
  const std::string from = phase_of(*commit.before);
  const std::string to = commit.after ? phase_of(*commit.after) : "";
  const std::string uid = uid_of(*commit.before);
  if (commit.after && is_terminal_phase(from) && to != from)
    violated(commit, "a terminal phase changes: " + from + " to " + to);
  check_belief(commit);
  if (!is_held_phase(from) && is_held_phase(to)) on_told(commit);
  if (from == "Revoking" && to == "Granted") violated(commit, "a revoked grant is given back");
  if (is_held_phase(from) && is_held_phase(to) &&
      (number_in(*commit.before, "status", "token", 0) != number_in(*commit.after, "status", "token", 0) ||
       number_in(*commit.before, "status", "units", 1) != number_in(*commit.after, "status", "units", 1))) {
    violated(commit, "token or units change while it holds");
  }
  if (is_held_phase(from) && to == "Pending") violated(commit, "a grant is forgotten");
  if (!is_terminal_phase(from) && !is_held_phase(to) && to != "Pending") {
    lives_[uid].ended = commit.revision;
    on_freed(commit, to);
  }
  const bool renewed =
      commit.after && text_in(*commit.before, "spec", "renewTime") != text_in(*commit.after, "spec", "renewTime");
  if (renewed && from != "Revoking") {
    signs_[uid].push_back({commit.revision, commit.elapsed});
    unconfirmed_.erase(uid);
  }
}

// Before this commit becomes a sign of life: no answer to it can have arrived.
void Oracle::check_belief(const Commit& commit) {
  const std::string uid = uid_of(*commit.before);
  const auto longer = believes_for ? believes_for(uid) : std::chrono::microseconds{0};
  if (longer.count() <= 0 || pod_is_dead(*commit.before)) return;
  if (is_terminal_phase(phase_of(*commit.before)))
    return violated(commit, "its holder believes in a claim that has ended");
  const auto silent = commit.elapsed - last_sign(uid, commit.revision);
  if (silent + longer > ttl_of(*commit.before)) {
    violated(commit, std::to_string(silent.count()) + " us after its last sign its holder would believe for " +
                         std::to_string(longer.count()) + " us more, with a TTL of " +
                         kube::to_string(ttl_of(*commit.before)));
  }
}

void Oracle::on_told(const Commit& commit) {
  ++grants_;
  const std::string uid = uid_of(*commit.after);
  signs_[uid].push_back({commit.revision, commit.elapsed});
  if (must_be_confirmed(*commit.after)) unconfirmed_.insert(uid);
  const kube::NamespacedName primitive = primitive_of(*commit.after);
  History& history = histories_[primitive];
  const std::int64_t token = number_in(*commit.after, "status", "token", 0);
  const auto recorded = history.recorded.find(token);
  if (recorded == history.recorded.end() || recorded->second.uid != uid) {
    violated(commit, "told with token " + std::to_string(token) + ", which was never recorded for it");
    return;
  }
  if (recorded->second.units != number_in(*commit.after, "status", "units", 1))
    violated(commit, "told other units than were recorded");
  if (recorded->second.given != text_in(*commit.after, "status", "given"))
    violated(commit, "told another value than was recorded");
  told_[uid] = {token, recorded->second.given, commit.elapsed};
  const std::string why = kind_.too_much(history.at_last_grant->at("spec"), working(primitive));
  if (!why.empty()) violated(commit, "too much is held: " + why);
}

// "Not available now" is true only where somebody else was there at some time since it asked: an operator that knows of
// it knows of all that ended before.
void Oracle::check_denial(const Commit& commit) {
  const std::string reason = reason_of(*commit.after);
  if (commit.before->at("spec").value("wait", true) && reason != kind_.denies_as && !was_shut_out(*commit.before))
    violated(commit, "a claim that may wait is denied");
  const bool not_now = reason == core::not_now;
  const kube::NamespacedName primitive = primitive_of(*commit.before);
  const History& history = histories_[primitive];
  const std::string uid = uid_of(*commit.before);
  const std::uint64_t asked = created_at_[uid];
  const bool other_life = history.specs.empty() || history.lives_since > asked;
  if (!not_now || other_life || kind_.overdrawn || kind_.has_failures ||
      std::ranges::any_of(history.specs, [&](const ObjectPtr& one) {
        return !kind_.readable(one->at("spec")) || kind_.never_fits(one->at("spec"), *commit.before);
      }))
    return;
  const bool rival = std::ranges::any_of(lives_, [&](const auto& named) {
    const Life& life = named.second;
    // Its place may count as taken until no Pod runs in its namespace.
    return named.first != uid && life.primitive == primitive && (life.ended >= asked || life.elsewhere);
  });
  if (!rival) violated(commit, "is told that it is not available now, and nobody else was there since it asked");
}

// Of a claim that was not told yet. Two operators may well do both, or one at different times.
void Oracle::check_stroke(const Commit& commit, const std::string& uid) {
  const auto recorded = recorded_by_.find(uid);
  const auto ended = ended_by_.find(uid);
  if (recorded != recorded_by_.end() && ended != ended_by_.end() && recorded->second == ended->second)
    violated(commit, "records and ends a claim at one stroke: " + uid);
}

void Oracle::on_reported(const std::string& uid, std::int64_t token, const std::string& given) {
  const auto told = told_.find(uid);
  if (told == told_.end() || told->second.token != token)
    return report("a holder reports success with token " + std::to_string(token) + ", which claim " + uid +
                  " was never published");
  if (told->second.given != given) report("the holder of claim " + uid + " gets another value than was recorded");
}

void Oracle::on_freed(const Commit& commit, const std::string& to_phase) {
  const Json& claim = *commit.before;
  const std::string uid = uid_of(claim);
  const bool dead = pod_is_dead(claim);
  const bool by_operator = commit.actor.starts_with("operator");
  const bool was_held = is_held_phase(phase_of(claim));
  if (by_operator && !was_held) {
    ended_by_[uid] = {commit.actor, senders_step};
    check_stroke(commit, uid);
  }
  const bool has_released = !kind_.declaration.holders_report && !text_in(claim, "spec", "outcome").empty();
  if (to_phase.empty() && by_operator && was_held && !kind_.declaration.consumes() && !has_released)
    violated(commit, "the operator deletes a claim that holds");
  if (to_phase == "Denied" && was_held) violated(commit, "a claim that holds is denied");
  if (to_phase == "Denied") check_denial(commit);
  if (!by_operator || dead || has_released) taken_.insert(uid);
  const bool by_kubernetes = commit.actor == namespace_controller || commit.actor == garbage_collector;
  if (by_kubernetes && was_held && !dead && claim.at("spec").contains("pod"))
    left_behind_[primitive_of(claim)].push_back(
        {uid, number_in(claim, "status", "units", 1), commit.before, text_in(claim, "status", "given")});
  if (to_phase == "Revoked" && phase_of(claim) != "Revoking") violated(commit, "revoked without being asked back");
  if (to_phase == "Expired" && phase_of(claim) == "Revoking") violated(commit, "expired after it was asked back");
  if (to_phase == "Expired" || to_phase == "Revoked") {
    ++expiries_;
    const auto silent = commit.elapsed - last_sign(uid);
    // The operator may not have heard yet that its primitive was deleted or edited.
    auto ttl = std::min(ttl_of(claim), ttl_under(claim, histories_[primitive_of(claim)].before_last));
    if (is_unconfirmed(uid) && !dead && silent < ttl) {
      ++unconfirmed_expiries_;
      ttl = time_to_confirm;
    }
    if (!dead && silent < ttl) {
      violated(commit, "ended " + std::to_string(silent.count()) + " us after the last sign, with a TTL of " +
                           kube::to_string(ttl) + " and its Pod alive");
    }
  }
  if (by_operator && !dead && believes && believes(uid))
    violated(commit, "freed while its holder believes that it holds");
}

}  // namespace konductor::sim
