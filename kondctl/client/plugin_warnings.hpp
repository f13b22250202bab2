#pragma once

#include "kondctl/client/console.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// Collects the first few distinct warnings about plugins that have hung or crashed in this process.
class PluginWarnings {
 public:
  /// Prints each later warning at once. `console` must outlive all calls of plugins.
  void print_on(Console& console) { console_ = &console; }

  void add(const std::string& message) {
    constexpr std::size_t max_warnings = 5;
    constexpr std::size_t max_bytes = 1000;
    const std::string line =
        kube::one_line(message, max_bytes) + "; see \"A plugin hangs or crashes\" in docs/troubleshooting.md";
    if (all_.size() == max_warnings || std::ranges::count(all_, line) > 0) return;
    all_.push_back(line);
    if (console_ != nullptr) console_->note("warning: " + line);
  }

  [[nodiscard]] const std::vector<std::string>& all() const { return all_; }

 private:
  Console* console_ = nullptr;
  std::vector<std::string> all_;
};

}  // namespace konductor::kondctl
