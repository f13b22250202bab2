#include "kondctl/protocol/machine/absence.hpp"

#include "kube/values/time.hpp"

#include <algorithm>
#include <chrono>

namespace konductor::kondctl {

bool Absence::begin(MonoTime now, Kind kind) {
  kind_ = kind;
  if (since_) return false;
  since_ = now;
  return true;
}

std::optional<MonoTime> Absence::until() const {
  if (!since_) return std::nullopt;
  const MonoTime until = *since_ + longest;
  return deadline_ ? std::min(until, *deadline_) : until;
}

Duration Absence::pause(RetryDelay& delay) const {
  return kind_ == Kind::missing ? std::min(delay.next(), longest_pause) : longest_pause;
}

std::string Absence::state() const {
  return kind_ == Kind::missing ? "does not exist" : "is being deleted";
}

std::string Absence::announcement(const std::string& subject) const {
  return subject + " " + state() +
         (kind_ == Kind::missing ? " yet; waiting for it to be created" : "; waiting for a new one to be created");
}

std::string Absence::sentence(const std::string& subject) const {
  const auto waited = std::chrono::ceil<std::chrono::seconds>(*until() - *since_);
  return subject + " " + state() + (kind_ == Kind::missing ? ": it was not" : ": no new one was") + " created within " +
         kube::to_string(waited);
}

}  // namespace konductor::kondctl
