#pragma once

#include "core/loader/plugin_registry.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

/// Names the plugin and the object if a decision in this process hangs, crashes or exits. This is for kondctl. The
/// operator must outlive such a decision, and uses plugin_process.hpp.
namespace konductor::core {

/// A call of a plugin's `decide`. The texts live as long as the call.
struct PluginCall {
  std::string_view file;  // of the plugin
  std::string_view kind;
  std::string_view plural;
  std::string_view ns;
  std::string_view name;  // empty if kondctl evaluates flags, and not an object
  std::string_view group = api_group;
};

/// A text that a signal handler can build, because it allocates nothing. It cuts off what does not fit.
class FixedText {
 public:
  FixedText& add(std::string_view text) noexcept {
    const auto count = std::min(text.size(), bytes_.size() - size_);
    std::copy_n(text.begin(), count, bytes_.data() + size_);
    size_ += count;
    return *this;
  }
  FixedText& add(std::uint64_t number) noexcept;
  [[nodiscard]] std::string_view view() const noexcept { return {bytes_.data(), size_}; }

 private:
  std::array<char, 3000> bytes_{};  // a pipe takes it in one write
  std::size_t size_ = 0;
};

/// Say what happened to which object, and what to do. `signal` is the number of the signal that the plugin caused.
FixedText hang_text(const PluginCall& call, std::uint64_t seconds) noexcept;
FixedText crash_text(const PluginCall& call, int signal) noexcept;
FixedText exit_text(const PluginCall& call) noexcept;

/// A call that takes so many seconds hangs.
inline constexpr unsigned hang_seconds = 5;

/// From now on all calls of these plugins are noted. If one crashes, the process prints crash_text() before it ends as
/// it would have ended without this. If one calls exit() or hangs, the process says so and exits with 1. `program`
/// begins each line, and lives as long as the process. Call this on the thread that decides, before the kinds are
/// copied.
void note_calls(PluginRegistry& registry, const char* program);

}  // namespace konductor::core
