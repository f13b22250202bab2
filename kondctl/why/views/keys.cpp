#include "kondctl/why/views/keys.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace konductor::kondctl {
namespace {

/// What follows "ESC [" or "ESC O", in xterm, tmux, rxvt and the Linux console.
constexpr std::array<std::pair<std::string_view, Key::Kind>, 10> sequences{{{"A", Key::Kind::up},
                                                                            {"B", Key::Kind::down},
                                                                            {"5~", Key::Kind::page_up},
                                                                            {"6~", Key::Kind::page_down},
                                                                            {"H", Key::Kind::home},
                                                                            {"1~", Key::Kind::home},
                                                                            {"7~", Key::Kind::home},
                                                                            {"F", Key::Kind::end},
                                                                            {"4~", Key::Kind::end},
                                                                            {"8~", Key::Kind::end}}};

/// Takes parameters up to the final byte of a control sequence (ECMA-48, 5.4).
std::string_view take_sequence(std::string_view& bytes) {
  const auto final_byte = std::ranges::find_if(bytes, [](char c) { return c >= '@' && c <= '~'; });
  const std::string_view sequence = bytes.substr(0, static_cast<std::size_t>(final_byte - bytes.begin()) + 1);
  bytes.remove_prefix(sequence.size());
  return sequence;
}

}  // namespace

std::vector<Key> parse_keys(std::string_view bytes) {
  std::vector<Key> keys;
  while (!bytes.empty()) {
    if (bytes.starts_with("\x1b[") || bytes.starts_with("\x1bO")) {
      bytes.remove_prefix(2);
      const auto* known =
          std::ranges::find(sequences, take_sequence(bytes), &std::pair<std::string_view, Key::Kind>::first);
      if (known != sequences.end()) keys.push_back({known->second});
      continue;
    }
    const char byte = bytes.front();
    bytes.remove_prefix(1);
    if (byte == '\x1b') keys.push_back({Key::Kind::escape});
    if (byte == '\r' || byte == '\n') keys.push_back({Key::Kind::enter});
    if (byte == '\x7f' || byte == '\b') keys.push_back({Key::Kind::backspace});
    if (static_cast<unsigned char>(byte) >= ' ' && byte != '\x7f') keys.push_back({Key::Kind::text, byte});
  }
  return keys;
}

}  // namespace konductor::kondctl
