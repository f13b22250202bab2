#include "kube/config/yaml_json.hpp"

#include <nlohmann/json.hpp>
#include <yaml-cpp/yaml.h>

#include <cmath>
#include <cstddef>
#include <cstdint>
#include <exception>

namespace konductor::kube {
namespace {

constexpr int max_depth = 50;  // an alias can make YAML endless
/// Each value costs 1, and each byte of a string costs 1. Without a limit, a few nested aliases could fill the memory.
constexpr std::size_t max_cost = 100'000;

nlohmann::json scalar(const YAML::Node& node) {
  const std::string& text = node.Scalar();
  if (node.Tag() == "!") return text;  // yaml-cpp gives this tag to a quoted scalar
  std::int64_t whole = 0;
  if (YAML::convert<std::int64_t>::decode(node, whole)) return whole;
  double number = 0;
  if (YAML::convert<double>::decode(node, number) && std::isfinite(number)) return number;
  bool flag = false;
  if (YAML::convert<bool>::decode(node, flag)) return flag;
  return text;
}

bool try_spend(std::size_t cost, std::size_t& budget) noexcept {
  if (cost > budget) return false;
  budget -= cost;
  return true;
}

bool convert(const YAML::Node& node, int depth, std::size_t& budget, nlohmann::json& out) {
  if (depth > max_depth || !try_spend(1, budget)) return false;
  if (node.IsScalar()) {
    if (!try_spend(node.Scalar().size(), budget)) return false;
    out = scalar(node);
  } else if (node.IsSequence()) {
    out = nlohmann::json::array();
    for (const YAML::Node& element : node) {
      if (!convert(element, depth + 1, budget, out.emplace_back())) return false;
    }
  } else if (node.IsMap()) {
    out = nlohmann::json::object();
    for (const auto& entry : node) {
      if (!entry.first.IsScalar() || !try_spend(entry.first.Scalar().size(), budget)) return false;
      if (!convert(entry.second, depth + 1, budget, out[entry.first.Scalar()])) return false;
    }
  }
  return true;  // anything else is null
}

}  // namespace

std::optional<std::string> to_json_text(const YAML::Node& node) {
  nlohmann::json value;
  std::size_t budget = max_cost;
  if (!convert(node, /*depth=*/0, budget, value)) return std::nullopt;
  return value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::optional<std::string> yaml_to_json_text(const std::string& yaml) {
  try {
    return to_json_text(YAML::Load(yaml));
  } catch (const std::exception&) {  // yaml-cpp and its conversions throw several types
    return std::nullopt;
  }
}

}  // namespace konductor::kube
