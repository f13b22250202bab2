#include "kondctl/verbs/version.hpp"

#include "core/manifests/rbac.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kube/client/election_record.hpp"

#include <nlohmann/json.hpp>

#include <charconv>
#include <cstdlib>
#include <optional>

namespace konductor::kondctl {

namespace {

using nlohmann::json;

Result<std::string> operator_version(Session& session) {
  const std::string& chosen = session.invocation.global.ns;
  const std::string ns = chosen.empty() ? operator_namespace() : chosen;
  const auto lock = read_election(session, {ns, core::lock_name});
  if (!lock && lock.error().code == Errc::not_found) {
    return Error{Errc::not_found,
                 "no operator with --leader-elect has run in namespace " + ns + "; use -n for another namespace", 0};
  }
  if (!lock) return lock.error();
  std::string version = kube::leader_version(*lock);
  if (version.empty()) {
    return Error{Errc::not_found, "no operator leads in namespace " + ns + ", or it is too old to tell its version", 0};
  }
  return version;
}

/// Empty if it is not known; people are told why, unless no cluster is configured.
std::string ask_operator(const Invocation& invocation, Console& console, kube::MonoTime started) {
  const auto session = Session::open(invocation, console, started, Session::Asks::nothing);
  if (!session) {
    console.detail(session.error().detail);
    return {};
  }
  const auto version = operator_version(**session);
  if (!version) console.note("the operator's version is not known: " + version.error().detail);
  return version ? *version : std::string{};
}

struct Minor {
  int major = 0;
  int minor = 0;
};

std::optional<Minor> minor_of(std::string_view version) {
  Minor read;
  const char* end = version.data() + version.size();
  const auto major = std::from_chars(version.data(), version.data() + version.size(), read.major);
  if (major.ec != std::errc{} || major.ptr == end || *major.ptr != '.') return std::nullopt;
  const auto minor = std::from_chars(major.ptr + 1, end, read.minor);
  if (minor.ec != std::errc{}) return std::nullopt;
  return read;
}

}  // namespace

bool are_far_apart(std::string_view one, std::string_view other) {
  const auto left = minor_of(one);
  const auto right = minor_of(other);
  if (!left || !right) return false;
  return left->major != right->major || std::abs(left->minor - right->minor) > 1;
}

ExitCode print_version(const Invocation& invocation, const std::string& own, Console& console, kube::MonoTime started) {
  const Format format = invocation.global.output;
  const bool as_object = format == Format::json || format == Format::yaml;
  if (!as_object) console.print("kondctl " + own + "\n");
  const std::string other = ask_operator(invocation, console, started);
  if (as_object) {
    json versions = {{"version", own}};
    if (!other.empty()) versions["operatorVersion"] = other;
    console.print(to_text(versions, format));
  } else if (!other.empty()) {
    console.print("operator " + other + "\n");
  }
  if (are_far_apart(own, other)) {
    console.note("kondctl " + own + " and operator " + other +
                 " are more than one minor version apart: upgrade the older one");
  }
  return ExitCode::done;
}

}  // namespace konductor::kondctl
