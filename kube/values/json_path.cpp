#include "kube/values/json_path.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <compare>
#include <utility>

namespace konductor::kube {
namespace {

using nlohmann::json;
using Values = std::vector<const json*>;

Values follow(const std::vector<json_path::Step>& steps, const json& from);

bool satisfies(json_path::Comparison comparison, std::partial_ordering order) {
  switch (comparison) {
    case json_path::Comparison::exists: return true;
    case json_path::Comparison::equal: return std::is_eq(order);
    case json_path::Comparison::unequal: return std::is_neq(order);
    case json_path::Comparison::less: return std::is_lt(order);
    case json_path::Comparison::less_or_equal: return std::is_lteq(order);
    case json_path::Comparison::greater: return std::is_gt(order);
    case json_path::Comparison::greater_or_equal: return std::is_gteq(order);
  }
  return false;
}

/// Values of different types are neither equal nor unequal.
bool matches(const json& value, const json_path::Filter& filter) {
  if (const auto* text = std::get_if<std::string>(&filter.constant)) {
    const auto* found = value.get_ptr<const std::string*>();
    return found != nullptr && satisfies(filter.comparison, *found <=> *text);
  }
  if (const auto* truth = std::get_if<bool>(&filter.constant)) {
    const auto* found = value.get_ptr<const bool*>();
    return found != nullptr && satisfies(filter.comparison, *found <=> *truth);
  }
  return value.is_number() && satisfies(filter.comparison, value.get<double>() <=> std::get<double>(filter.constant));
}

void select_values(const json_path::All& /*all*/, const json& from, Values& found) {
  if (!from.is_structured()) return;
  for (const auto& value : from) found.push_back(&value);
}

/// Has no recursion, because the API server accepts objects that are nested 10,000 deep.
void select_values(const json_path::Descent& /*descent*/, const json& from, Values& found) {
  Values pending{&from};
  while (!pending.empty()) {
    const json* value = pending.back();
    pending.pop_back();
    if (!value->is_structured()) continue;
    found.push_back(value);
    for (auto inner = value->rbegin(); inner != value->rend(); ++inner) pending.push_back(&*inner);
  }
}

void select_values(const json_path::Field& field, const json& from, Values& found) {
  const auto* fields = from.get_ptr<const json::object_t*>();
  if (fields == nullptr) return;
  if (const auto value = fields->find(field.name); value != fields->end()) found.push_back(&value->second);
}

void select_values(const json_path::Slice& slice, const json& from, Values& found) {
  const auto* elements = from.get_ptr<const json::array_t*>();
  if (elements == nullptr) return;
  const auto size = static_cast<std::int64_t>(elements->size());
  const auto from_start = [size](std::int64_t index) { return index < 0 ? index + size : index; };
  const auto end = std::min(slice.end ? from_start(*slice.end) : size, size);
  for (auto i = std::max<std::int64_t>(from_start(slice.begin), 0); i < end; ++i)
    found.push_back(&(*elements)[static_cast<std::size_t>(i)]);
}

void select_values(const json_path::Filter& filter, const json& from, Values& found) {
  const auto* elements = from.get_ptr<const json::array_t*>();
  if (elements == nullptr) return;
  for (const auto& element : *elements) {
    const auto values = follow(filter.path, element);
    // A comparison needs exactly one value. If the path yields none or several, the element does not match.
    const bool exists = filter.comparison == json_path::Comparison::exists && !values.empty();
    if (exists || (values.size() == 1 && matches(*values.front(), filter))) found.push_back(&element);
  }
}

Values follow(const std::vector<json_path::Step>& steps, const json& from) {
  Values values{&from};
  for (const auto& step : steps) {
    Values next;
    for (const json* value : values)
      std::visit([&](const auto& what) { select_values(what, *value, next); }, step.what);
    values = std::move(next);
  }
  return values;
}

}  // namespace

JsonPath::JsonPath(std::vector<json_path::Step> steps) : steps_(std::move(steps)) {}

JsonPath::Matches JsonPath::find_all(const json& object) const {
  const Values values = follow(steps_, object);
  std::string text = "[";
  std::size_t taken = 0;
  const std::size_t max_taken = std::min(values.size(), max_matches);
  for (; taken < max_taken && text.size() < max_bytes; ++taken) {
    if (taken > 0) text += ',';
    text += values[taken]->dump(-1, ' ', false, json::error_handler_t::replace);
  }
  return {text + "]", /*is_cut=*/taken < values.size()};
}

}  // namespace konductor::kube
