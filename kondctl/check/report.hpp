#pragma once

#include "kube/values/error.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace konductor::kondctl {

enum class CheckStatus { ok, off, not_checked, warning, failed };

/// One line of `kondctl check`. A check that finds several problems has a line for each.
struct CheckLine {
  std::string name;
  CheckStatus status = CheckStatus::not_checked;
  std::string message;
  std::string fix = {};  // set for each failure and warning

  bool operator==(const CheckLine&) const = default;
};
using CheckLines = std::vector<CheckLine>;

inline constexpr const char* fix_for_connection =
    "check the kubeconfig, the login and the network: `kubectl get --raw /readyz`";

/// Returns the line for a check whose request has failed: "not checked" for a missing permission, otherwise a failure.
[[nodiscard]] CheckLine line_for_error(const std::string& name, const Error& error);

[[nodiscard]] bool has_failure(const CheckLines& lines);
[[nodiscard]] std::string report_text(const CheckLines& lines, bool has_colours);
[[nodiscard]] nlohmann::json report_json(const CheckLines& lines);

}  // namespace konductor::kondctl
