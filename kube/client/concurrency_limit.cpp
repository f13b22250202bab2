#include "kube/client/concurrency_limit.hpp"

#include "kube/client/retry.hpp"

#include <algorithm>
#include <chrono>
#include <string>

namespace konductor::kube {
namespace {

/// A webhook that refuses one object, and the cache of a new CRD, answer with 429 too. Fewer requests help neither.
bool is_overload(const Response& answer) {
  const auto says = [&answer](const char* words) { return answer.body.find(words) != std::string::npos; };
  return errc_of(answer.status, {}) == Errc::too_many_requests && !says("admission webhook") &&
         !says("storage is (re)initializing");
}

}  // namespace

void ConcurrencyLimit::on_answer(const Response& answer, std::size_t others, MonoTime now) {
  if (!is_overload(answer)) return;
  lowest_ = std::max<std::size_t>(std::min(at(now), others + 1) / 2, 1);
  grows_from_ = now + requested_pause(answer.retry_after_s);
}

std::size_t ConcurrencyLimit::at(MonoTime now) const {
  const auto grown = std::max(now - grows_from_, Duration{0}) / std::chrono::seconds{1};
  return std::min(most_, lowest_ + static_cast<std::size_t>(grown));
}

}  // namespace konductor::kube
