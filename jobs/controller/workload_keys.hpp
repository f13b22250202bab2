#pragma once

#include <ranges>
#include <string>

namespace konductor::jobs {

/// `key` is a Workload::key().
[[nodiscard]] inline std::string namespace_in(const std::string& key) {
  return key.substr(0, key.find('/'));
}

/// Returns the elements of one namespace in a map or a set that is ordered by Workload::key().
template <class ByKey>
[[nodiscard]] auto of_namespace(ByKey& all, const std::string& ns) {
  return std::ranges::subrange(all.lower_bound(ns + '/'), all.lower_bound(ns + '0'));  // '0' follows '/'
}

}  // namespace konductor::jobs
