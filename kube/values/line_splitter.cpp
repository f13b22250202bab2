#include "kube/values/line_splitter.hpp"

#include <fmt/format.h>
#include <utility>

namespace konductor::kube {

Result<std::vector<std::string>> LineSplitter::feed(std::string_view chunk) {
  std::vector<std::string> lines;
  while (!exceeded_limit_) {
    const std::size_t end = chunk.find('\n');
    const std::string_view piece = chunk.substr(0, end);
    if (piece.size() > max_line_ - partial_line_.size()) {
      exceeded_limit_ = true;
      partial_line_.clear();
      break;
    }
    partial_line_ += piece;
    if (end == std::string_view::npos) return lines;
    chunk.remove_prefix(end + 1);
    if (partial_line_.ends_with('\r')) partial_line_.pop_back();
    if (!partial_line_.empty()) lines.push_back(std::exchange(partial_line_, {}));
  }
  return std::unexpected(
      Error{Errc::protocol_violation,
            fmt::format("the server sent a line of more than {} bytes in a watch stream", max_line_)});
}

}  // namespace konductor::kube
