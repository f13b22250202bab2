#pragma once

#include "kube/values/error.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <functional>
#include <string>

namespace konductor::kondctl {

struct PageReader {
  std::function<Result<nlohmann::json>(const kube::ListOptions&)> request_page;
  std::function<void(nlohmann::json&&)> consume;  // gets each object
  /// Drops the consumed objects, because the list has expired and begins again. If empty, such a list fails.
  std::function<void()> restart = {};
};

/// Reads a list in pages of at most `options.limit` objects. `operation` names the list in an error.
[[nodiscard]] Result<void> read_pages(kube::ListOptions options, const std::string& operation,
                                      const PageReader& reader);

}  // namespace konductor::kondctl
