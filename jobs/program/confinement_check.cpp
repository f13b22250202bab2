#include "jobs/program/confinement_check.hpp"

#include "jobs/manifests/pod_policy.hpp"
#include "kube/values/request.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <nlohmann/json.hpp>
#include <spdlog/spdlog.h>

#include <chrono>

namespace konductor::jobs {
namespace {

namespace asio = boost::asio;

constexpr auto check_deadline = std::chrono::seconds{10};
constexpr auto between_attempts = std::chrono::seconds{1};
constexpr auto between_checks = std::chrono::seconds{30};
// Helm and kustomize apply the policy after the Deployment, and Kubernetes fills an aggregated role a moment later.
constexpr int refusals_at_start = 4;  // at_start() gives up after this many "unconfined" in a row

kube::Request get_admission(const char* plural) {
  return kube::get({"admissionregistration.k8s.io", "v1", plural}, {"", pods_name});
}

kube::Request who_am_i() {
  return kube::create({"authentication.k8s.io", "v1", "selfsubjectreviews"}, "",
                      {{"apiVersion", "authentication.k8s.io/v1"}, {"kind", "SelfSubjectReview"}});
}

bool is_success(const Result<kube::Response>& response) {
  return response && response->status >= 200 && response->status < 300;
}

}  // namespace

ConfinementCheck::ConfinementCheck(const asio::any_io_executor& executor, kube::KubeClient& client)
    : client_(client), timer_(executor) {}

asio::awaitable<Confinement> ConfinementCheck::at_start() {
  for (int refusals = 0; !stopped_;) {
    const Confinement found = co_await check();
    if (stopped_) break;
    if (found.state == Confinement::State::unknown && found.why != problem_) spdlog::warn("{}", found.why);
    problem_ = found.problem();
    refusals = found.state == Confinement::State::unconfined ? refusals + 1 : 0;
    if (found.state == Confinement::State::confined || refusals == refusals_at_start) co_return found;
    co_await pause(between_attempts);
  }
  co_return Confinement();
}

asio::awaitable<void> ConfinementCheck::repeat() {
  while (!stopped_) {
    co_await pause(between_checks);
    if (stopped_) break;
    const Confinement found = co_await check();
    if (found.state == Confinement::State::unknown || found.problem() == problem_) continue;
    problem_ = found.problem();
    if (!problem_)
      spdlog::info("the permission to patch Pods is confined again");
    else
      spdlog::error("{}", *problem_);
  }
}

void ConfinementCheck::stop() {
  stopped_ = true;
  timer_.cancel();
}

asio::awaitable<Confinement> ConfinementCheck::check() {
  kube::Request request;
  request.target = "/readyz";
  const auto readiness = co_await client_.send(request, check_deadline);
  responses_.server_is_ready = is_success(readiness);
  // The first successful response with the user name is kept for all later checks.
  request = who_am_i();
  if (!is_success(responses_.user)) responses_.user = co_await client_.send(request, check_deadline);
  request = get_admission("validatingadmissionpolicies");
  responses_.policy = co_await client_.send(request, check_deadline);
  request = get_admission("validatingadmissionpolicybindings");
  responses_.binding = co_await client_.send(request, check_deadline);
  co_return confinement_of(responses_);
}

asio::awaitable<void> ConfinementCheck::pause(kube::Duration time) {
  const auto waiting = asio::as_tuple(asio::use_awaitable);
  timer_.expires_after(time);
  co_await timer_.async_wait(waiting);
}

}  // namespace konductor::jobs
