#include "kondctl/protocol/machine/progress.hpp"

#include "kube/values/time.hpp"

#include <chrono>
#include <fmt/format.h>

namespace konductor::kondctl {

std::optional<std::string> ProgressReporter::take_due(MonoTime now) {
  const auto due = next();
  if (!due || now < *due) return std::nullopt;
  const bool is_unchanged = message_ == printed_;
  printed_reason_ = reason_;
  printed_ = message_;
  printed_at_ = now;
  if (!is_unchanged) return message_;
  const auto waited = std::chrono::duration_cast<std::chrono::seconds>(now - started_);
  return fmt::format("{} (for {} so far)", message_, kube::to_string(waited));
}

std::optional<MonoTime> ProgressReporter::next() const {
  if (message_.empty() || (message_ == printed_ && !repeats_)) return std::nullopt;
  const bool is_repetition = printed_at_ && (reason_ == printed_reason_ || message_ == printed_);
  return is_repetition ? *printed_at_ + every_ : started_;  // started_ has passed, so it means "at once"
}

}  // namespace konductor::kondctl
