#include "operator/primitives/refusals.hpp"

#include <algorithm>

namespace konductor::engine {
namespace {

constexpr auto answer_time = std::chrono::seconds{1};  // shortest pause before may_send() is called again

}  // namespace

bool Refusals::may_send(const std::string& ns, kube::MonoTime now) const {
  const auto found = refused_.find(ns);
  return found == refused_.end() || (!found->second.trying && now >= found->second.until);
}

kube::MonoTime Refusals::ask_again(const std::string& ns, kube::MonoTime now) const {
  const auto found = refused_.find(ns);
  return std::max(found == refused_.end() ? now : found->second.until, now + answer_time);
}

std::string Refusals::words(const std::string& ns) const {
  const auto found = refused_.find(ns);
  return found == refused_.end() ? std::string{} : found->second.words;
}

void Refusals::begin_attempt(const std::string& ns) {
  if (const auto found = refused_.find(ns); found != refused_.end()) found->second.trying = true;
}

bool Refusals::learn(const std::string& ns, const Error* error, kube::MonoTime again) {
  if (error == nullptr) return refused_.erase(ns) > 0;
  if (error->code == Errc::forbidden) {
    refused_[ns] = {error->detail, again, false};
  } else if (const auto found = refused_.find(ns); found != refused_.end()) {
    found->second.trying = false;  // the answer does not show whether the right exists
  }
  return false;
}

}  // namespace konductor::engine
