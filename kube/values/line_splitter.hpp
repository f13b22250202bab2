#pragma once

#include "kube/values/error.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::kube {

/// Splits a byte stream into lines. It scans each byte once, however small the chunks are.
class LineSplitter {
 public:
  explicit LineSplitter(std::size_t max_line = std::size_t{8} << 20U) : max_line_(max_line) {}

  /// Returns the lines that `chunk` completes, without their ends and without empty lines. A line over the limit is
  /// Errc::protocol_violation; the stream cannot be used after that.
  Result<std::vector<std::string>> feed(std::string_view chunk);

 private:
  std::string partial_line_;
  std::size_t max_line_;
  bool exceeded_limit_ = false;
};

}  // namespace konductor::kube
