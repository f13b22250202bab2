#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace konductor::kondctl {

struct Key {
  enum class Kind { text, enter, escape, backspace, up, down, page_up, page_down, home, end };
  Kind kind = Kind::text;
  char byte = 0;  // of text; a character of UTF-8 may be several keys
  bool operator==(const Key&) const = default;
};

/// Reads what a terminal has sent at one moment. So an escape at its end is the key Esc. Unknown keys are left out.
[[nodiscard]] std::vector<Key> parse_keys(std::string_view bytes);

}  // namespace konductor::kondctl
