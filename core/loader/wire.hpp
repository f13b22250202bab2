#pragma once

#include <konductor/plugin.h>

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>
#include <vector>

/// Numbers and texts as bytes, between a host and its own child process. Both are the same program, so the form has no
/// version. A decision can have ten thousands of claims, so these functions are inline and allocate rarely.
namespace konductor::core {

class WireWriter {
 public:
  /// Forgets the bytes, and keeps the memory.
  void clear() noexcept { size_ = 0; }
  [[nodiscard]] std::string_view bytes() const noexcept { return {buffer_.data(), size_}; }

  /// Writes seven bits in each byte, the lowest first. A negative number takes ten bytes.
  template <class Integer>
  void number(Integer value) {
    auto rest = static_cast<std::uint64_t>(value);
    char* const first = room(longest_number);
    char* at = first;
    for (; rest >= 0x80U; rest >>= 7U) *at++ = static_cast<char>(rest | 0x80U);
    *at++ = static_cast<char>(rest);
    size_ += static_cast<std::size_t>(at - first);
  }

  /// A null pointer with a length stays one, with the length 1.
  void text(konductor_str value) {
    if (value.size == 0 || value.data == nullptr) return number(value.size == 0 ? 0 : 1);
    number(value.size + 1);
    std::memcpy(room(value.size), value.data, value.size);
    size_ += value.size;
  }

 private:
  static constexpr std::size_t longest_number = 10;

  char* room(std::size_t count) {
    if (buffer_.size() - size_ < count) buffer_.resize(size_ + size_ / 2 + count);
    return buffer_.data() + size_;
  }

  std::vector<char> buffer_;
  std::size_t size_ = 0;
};

/// Reads nothing outside of its bytes, whatever they are. After a failure it gives zeros and empty texts.
class WireReader {
 public:
  explicit WireReader(std::string_view bytes) noexcept : at_(bytes.data()), end_(bytes.data() + bytes.size()) {}

  [[nodiscard]] bool failed() const noexcept { return failed_; }
  [[nodiscard]] std::size_t left() const noexcept { return static_cast<std::size_t>(end_ - at_); }

  template <class Integer>
  void number(Integer& value) noexcept {
    std::uint64_t sum = 0;
    for (unsigned shift = 0; at_ != end_ && shift < 64; shift += 7) {
      const auto byte = static_cast<unsigned char>(*at_++);  // NOLINT(clang-analyzer-core.NullDereference): not empty
      sum |= std::uint64_t{byte & 0x7fU} << shift;
      if (byte >= 0x80U) continue;
      value = static_cast<Integer>(sum);
      return;
    }
    value = Integer{};
    fail();
  }

  /// The text points into the bytes.
  void text(konductor_str& value) noexcept {
    std::size_t code = 0;
    number(code);
    value = {nullptr, code == 1 ? 1U : 0U};
    if (code <= 1) return;
    if (code - 1 > left()) return fail();
    value = {at_, code - 1};
    at_ += value.size;
  }

  /// Reads the number of things that follow. Each has at least `bytes_each` bytes.
  std::size_t take_count(std::size_t bytes_each) noexcept {
    std::size_t count = 0;
    number(count);
    if (count <= left() / bytes_each) return count;
    fail();
    return 0;
  }

  void fail() noexcept {
    failed_ = true;
    at_ = end_;
  }

 private:
  const char* at_;
  const char* end_;
  bool failed_ = false;
};

}  // namespace konductor::core
