#pragma once

#include "kube/client/clock.hpp"

#include <chrono>
#include <cstddef>
#include <map>
#include <string>

namespace konductor::core {

/// Backs off from a plugin whose calls fail, because all namespaces wait while a call hangs or a child restarts. The
/// first failure in a namespace has no effect. Each further failure pauses that namespace. If several namespaces have
/// failures, the plugin is the likely cause, and each failure also pauses all namespaces.
class FailureBackoff {
 public:
  static constexpr std::chrono::minutes forget_after{10};  // a namespace's last failure counts for this long
  static constexpr std::size_t several_namespaces = 3;

  enum class Pause { none, of_namespace, of_plugin };

  FailureBackoff(kube::Duration namespace_pause, kube::Duration plugin_pause)
      : namespace_pause_(namespace_pause), plugin_pause_(plugin_pause) {}

  void note_failure(const std::string& ns, kube::MonoTime now) {
    std::erase_if(failures_, [now](const auto& entry) { return now >= entry.second.at + forget_after; });
    const bool is_repeated = failures_.contains(ns);
    failures_[ns] = {now, is_repeated};
    if (failures_.size() >= several_namespaces) plugin_paused_until_ = now + plugin_pause_;
  }

  [[nodiscard]] Pause pause_for(const std::string& ns, kube::MonoTime now) const {
    const auto last = failures_.find(ns);
    if (last != failures_.end() && last->second.is_repeated && now < last->second.at + namespace_pause_)
      return Pause::of_namespace;
    return now < plugin_paused_until_ ? Pause::of_plugin : Pause::none;
  }

 private:
  struct Failure {
    kube::MonoTime at;
    bool is_repeated = false;
  };

  kube::Duration namespace_pause_;
  kube::Duration plugin_pause_;
  std::map<std::string, Failure> failures_;  // the last one of each namespace
  kube::MonoTime plugin_paused_until_ = kube::MonoTime::min();
};

}  // namespace konductor::core
