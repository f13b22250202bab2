// A JobMachine takes what the API server says: claims that it watches, and the answers to its requests.
#include "core/model/running_pods.hpp"
#include "jobs/controller/job_machine.hpp"
#include "jobs/controller/remains.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>

namespace konductor::jobs {
namespace {

using kube::MonoTime;
using kube::Now;
using nlohmann::json;

Error claim_names_no_job(const std::string& doing) {
  return {Errc::invalid,
          doing + ": the stored claim does not name its Job; restore its label " + job_uid_label +
              " and its annotation " + job_name_annotation,
          0};
}

Error version_is_not_served(const WorkloadType& type) {
  return {
      Errc::not_installed,
      fmt::format("the API server has the CRD {}, but does not serve its version {}. Its objects keep their places. "
                  "Serve that version again, or give the type a row with another one in --workload-types",
                  to_string(type.resource), type.resource.version)};
}

}  // namespace

std::string JobMachine::wishes_of(const KnownJob& known) {
  std::string wishes;
  if (!known.job) return wishes;
  for (const auto* texts : {&known.job->labels, &known.job->annotations})
    for (const auto& [key, value] : *texts)
      if (key.starts_with(prefix) && std::ranges::count(written_by_program, key) == 0)
        wishes += key + "=" + value + "\n";
  return wishes;
}

void JobMachine::on_claim(std::size_t kind, const kube::ViewEvent& event) {
  wake(view_.on_claim(kind, event));
  if (event.kind != kube::ViewEvent::Kind::apply) return;
  const auto& declared = view_.kinds()[kind];
  if (const auto type = unserved_type_of(*event.object, view_.types()); !type.empty()) {
    const auto text = fmt::format(
        "{} {}/{} is for a {}, and that type is not turned on, so nobody releases it. Name the type in --workloads or "
        "--workload-types, or delete the claim when the workload has ended",
        declared.claim.singular, kube::text_at(*event.object, "metadata.namespace"),
        kube::text_at(*event.object, "metadata.name"), kube::one_line(type));
    log_.push_back({.is_warning = true, .text = text});
  }
  const auto claim = parse_stranded_claim(*event.object, declared);
  if (!claim) return;
  log_.push_back(
      {.is_warning = true,
       .text = claim_names_no_job("watch " + to_string(declared.claim_resource()) + " " + claim->metadata.key).detail});
}

void JobMachine::on_answer(std::uint64_t id, const Result<kube::Response>& answer, Now now) {
  const auto found = in_flight_.find(id);
  if (found == in_flight_.end()) return;
  const InFlight about = std::move(found->second);
  in_flight_.erase(found);
  auto object = kube::read_answer(answer, about.doing);
  if (object && about.what == Sent::definition) object = version_is_not_served(*about.type);
  if (about.what == Sent::event) {
    if (!object) log_.push_back({.is_warning = true, .text = object.error().detail});
    return;
  }
  auto& notes = notes_[about.job];
  notes.busy = false;
  if (about.is_page) {
    auto whole = notes.members.take(std::move(object));
    if (!whole) return schedule(about.job, MonoTime::min());
    object = std::move(*whole);
  }
  if (object) {
    (about.what == Sent::note ? notes.note_retry : notes.retry) = {};
    if (about.what != Sent::note) notes.refusal = {};
    take(about, *object, now);
  } else {
    fail(about, object.error(), now);
  }
  schedule(about.job, MonoTime::min());
}

void JobMachine::take(const InFlight& about, const json& object, Now now) {
  auto& notes = notes_[about.job];
  switch (about.what) {
    case Sent::primitive: notes.made_until = now.mono + settings_.patience; return;
    case Sent::claim:
    case Sent::renewal:
      // Without a pause, the unchanged view would ask for the same write at once.
      if (!view_.put_claim(about.kind, object)) fail(about, claim_names_no_job(about.doing), now);
      return;
    case Sent::confirmation:
      if (kube::text_at(object, "metadata.uid") != about.claim_uid) view_.lose_claim(about.job, about.claim_uid);
      if (!view_.put_claim(about.kind, object)) return fail(about, claim_names_no_job(about.doing), now);
      notes.confirmed.insert(kube::text_at(object, "metadata.uid"));
      return;
    case Sent::removal: notes.never_used.erase(about.claim_uid); return view_.lose_claim(about.job, about.claim_uid);
    case Sent::change:
      if (!about.spent_uid.empty()) notes.never_used.insert(about.spent_uid);
      [[fallthrough]];
    case Sent::note: return view_.put_job(object, *about.type, about.list);
    case Sent::job: {
      const auto job = parse_job(object, *about.type);
      if (job && job->key() != about.job) return view_.lose_job(about.job);
      return view_.put_job(object, *about.type, about.list);
    }
    case Sent::nested: {
      const auto* known = view_.find(about.job);
      if (known == nullptr || known->claims.empty()) return;
      if (shows_nested_ended(known->claims.front(), notes.nested_ended, object)) {
        ++notes.nested_ended;
      } else {
        notes.look_at_pods = now.mono + settings_.look_at_pods;
      }
      return;
    }
    case Sent::members: {
      const auto* known = view_.find(about.job);
      if (known != nullptr && !known->claims.empty()) notes.pods = selector_of_pods(known->claims.front(), object);
      notes.look_at_pods = now.mono + settings_.look_at_pods;
      return;
    }
    case Sent::pods:
      notes.pods_ended = !core::shows_running_pod(object);
      if (!notes.pods_ended) notes.look_at_pods = now.mono + settings_.look_at_pods;
      return;
    case Sent::start: {
      view_.put_job(object, *about.type, about.list);
      const auto* known = view_.find(about.job);
      if (known != nullptr) tell(about.job, remark_on_start(known->claims), now);
      return;
    }
    case Sent::definition:
    case Sent::event: return;
  }
}

/// Returns whether the error only says that something is gone.
bool JobMachine::take_absence(const InFlight& about, const Error& error, Now now) {
  const auto* known = view_.find(about.job);
  const bool lacks_type = error.code == Errc::not_installed;
  const bool lacks_object = error.code == Errc::not_found;
  const bool asks_for_optional = about.what == Sent::job && !about.type->is_batch_job();
  const bool lists_parts = about.what == Sent::members || about.what == Sent::nested;
  if (lacks_type && asks_for_optional && !is_always_on(*about.type)) {
    // The objects of a type can outlast one of its versions, but not its CRD.
    const std::string name = to_string(about.type->resource);
    send({.what = Sent::definition, .job = about.job, .claim_uid = {}, .doing = "get crd " + name, .type = about.type},
         kube::get({"apiextensions.k8s.io", "v1", "customresourcedefinitions"}, {"", name}));
  } else if ((lacks_type && asks_for_optional) || (lacks_object && about.what == Sent::definition)) {
    view_.miss_job(about.job);
  } else if (lacks_type && lists_parts && known != nullptr && known->is_gone) {
    take(about, {{"items", json::array()}}, now);
  } else if (lacks_object && !about.claim_uid.empty()) {
    view_.lose_claim(about.job, about.claim_uid);
  } else if (lacks_object && about.what != Sent::claim && about.what != Sent::primitive) {
    view_.lose_job(about.job);
  } else {
    return false;
  }
  return true;
}

void JobMachine::fail(const InFlight& about, const Error& error, Now now) {
  if (take_absence(about, error, now)) return;
  auto& notes = notes_[about.job];
  auto& retry = about.what == Sent::note ? notes.note_retry : notes.retry;
  // The object has changed, and the watch will show how. Normally nobody needs to hear of that.
  const bool is_old = error.code == Errc::conflict || error.code == Errc::already_exists;
  if (is_old) {
    retry.ask_again(settings_.retry_first, now.mono);
  } else {
    // An API server that is starting denies requests for a moment, so the first pauses are short.
    const bool may_pass = error.code == Errc::forbidden || error.code == Errc::unauthorized;
    retry.fail(may_pass ? Error{Errc::unavailable, {}} : error, {settings_.retry_first, settings_.retry_most},
               now.mono);
    log_.push_back({.is_warning = true, .text = error.detail});
  }
  const bool helps_to_wait = is_old || is_retryable(error.code);
  if (helps_to_wait && retry.failures < kube::many_failures) return;
  const bool is_wrong_list = about.what == Sent::primitive && error.code == Errc::invalid;
  const core::PlanEvent refusal{true, is_wrong_list ? invalid_request : "RequestFailed", error.detail};
  tell(about.job, refusal, now);
  const auto* known = view_.find(about.job);
  if (about.what == Sent::note || known == nullptr) return;
  notes.refusal = refusal;
  notes.refused_wishes = wishes_of(*known);
}

}  // namespace konductor::jobs
