// The verbs pause and resume.
#include "core/decision/holder_lines.hpp"
#include "kondctl/edits/pausing.hpp"
#include "kondctl/protocol/machine/retry_delay.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/edit_output.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <random>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace konductor::kondctl {
namespace {

using nlohmann::json;

constexpr kube::Duration first_poll = std::chrono::milliseconds{25};
constexpr kube::Duration max_poll = std::chrono::seconds{1};
constexpr kube::Duration note_after = std::chrono::milliseconds{750};  // an operator normally confirms a pause sooner

Result<json> get_primitive(Session& session, kube::MonoTime until) {
  return session.send(kube::get(session.options.kind->primitive_resource(), session.primitive()),
                      "get " + resource_of_primitive(session), until);
}

/// The GET also gives the API server's time.
template <class Compose>
Result<json> change_primitive(Session& session, const Compose& compose) {
  const kube::MonoTime until = session.deadline(Session::default_timeout);
  return get_primitive(session, until).and_then([&](const json& stored) {
    const json patch = compose(stored, session.client->exact_now().server);
    return session.send(
        kube::strict(kube::merge_patch(session.options.kind->primitive_resource(), session.primitive(), patch)),
        "patch " + resource_of_primitive(session), until);
  });
}

std::string remaining_holders(const json& primitive) {
  std::vector<std::string> names;
  if (const json* holders = kube::find_path(primitive, "status.holders"))
    for (const json& one : *holders)
      names.push_back(
          kube::one_line(kube::unless_empty(kube::text_at(one, "holder")).value_or(kube::text_at(one, "name"))));
  return fmt::format("{}{}", fmt::join(names, ", "), names.size() < core::max_holder_lines ? "" : ", and perhaps more");
}

std::string describe_wait(const Session& session, const json& primitive) {
  if (drain_of(primitive) == Drain::unconfirmed)
    return fmt::format("no operator has confirmed the pause of {}", subject_of_primitive(session));
  return fmt::format("{} is still held by {}", subject_of_primitive(session), remaining_holders(primitive));
}

/// Polls, and survives an outage of the API server, because the holders may need hours.
ExitCode wait_for_holders(Session& session, json& primitive) {
  const ClaimOptions& flags = session.options.claim;
  const auto until = flags.timeout ? session.started + *flags.timeout : kube::MonoTime::max();
  if (drain_of(primitive) == Drain::has_holders) session.console.note(describe_wait(session, primitive) + "; waiting");
  RetryDelay delay(first_poll, max_poll, std::random_device{}());
  for (kube::MonoTime note_at = kube::mono_now() + note_after;;) {
    const Drain drain = drain_of(primitive);
    if (drain == Drain::complete) return ExitCode::done;
    if (drain == Drain::resumed) {
      session.console.error(fmt::format("somebody has resumed {} meanwhile", subject_of_primitive(session)));
      return ExitCode::refused;
    }
    const kube::MonoTime now = kube::mono_now();
    if (flags.tries_once || now >= until) {
      session.console.error(fmt::format("timed out: {}. The pause stays in place", describe_wait(session, primitive)));
      return ExitCode::timed_out;
    }
    if (now >= note_at && drain == Drain::unconfirmed) {
      session.console.note(describe_wait(session, primitive) + "; waiting");
      note_at = kube::MonoTime::max();
    }
    std::this_thread::sleep_for(std::min<kube::Duration>(delay.next(), until - now));
    auto read = get_primitive(session, kube::mono_now() + Session::default_timeout);
    if (!read && !is_retryable(read.error().code)) return report(session.console, read.error());
    if (read) primitive = std::move(*read);
  }
}

}  // namespace

ExitCode pause_grants(Session& session) {
  auto paused = change_primitive(session, [&](const json& stored, kube::WallTime now) {
    return compose_pause(stored, session.options.claim.note, now);
  });
  if (!paused) return report(session.console, paused.error());
  const bool waits = session.options.claim.wait;
  if (const ExitCode code = waits ? wait_for_holders(session, *paused) : ExitCode::done; code != ExitCode::done)
    return code;
  print_edit(session, *paused,
             fmt::format("paused {}{}", subject_of_primitive(session), waits ? "; nobody holds it" : ""));
  return ExitCode::done;
}

ExitCode resume_grants(Session& session) {
  const auto resumed = change_primitive(session, [](const json&, kube::WallTime now) { return compose_resume(now); });
  if (!resumed) return report(session.console, resumed.error());
  print_edit(session, *resumed, "resumed " + subject_of_primitive(session));
  return ExitCode::done;
}

}  // namespace konductor::kondctl
