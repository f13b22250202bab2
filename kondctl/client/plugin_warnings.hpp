#pragma once

#include "kondctl/client/console.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// The first few sentences about plugins that have failed in this kondctl.
class PluginWarnings {
 public:
  /// Prints later ones as they come. `console` must outlive all calls of plugins.
  void print_on(Console& console) { console_ = &console; }

  void add(const std::string& sentence) {
    constexpr std::size_t most = 5;
    constexpr std::size_t longest = 1000;
    const std::string line =
        kube::one_line(sentence, longest) + "; see \"A plugin hangs or crashes\" in docs/troubleshooting.md";
    if (all_.size() == most || std::ranges::count(all_, line) > 0) return;
    all_.push_back(line);
    if (console_ != nullptr) console_->note("warning: " + line);
  }

  [[nodiscard]] const std::vector<std::string>& all() const { return all_; }

 private:
  Console* console_ = nullptr;
  std::vector<std::string> all_;
};

}  // namespace konductor::kondctl
