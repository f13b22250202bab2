#include "jobs/workloads/trimming.hpp"

#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <functional>
#include <utility>
#include <vector>

namespace konductor::jobs {
namespace {

constexpr std::size_t max_value_bytes = 2048;  // more than the waiting_annotation ever has
constexpr std::size_t max_name_bytes = 256;
constexpr std::size_t max_other_gates = 64;

/// These change while a workload waits. They do not count, so that no write of this program exceeds a limit.
constexpr std::array uncounted = {started_annotation, running_annotation, waiting_annotation, gave_back_annotation};

/// Includes misspelt keys, which get a warning.
bool is_own(std::string_view key) {
  return key.find("konductor") != std::string_view::npos || key == admission_annotation;
}

bool is_uncounted(const std::string& key) {
  return std::ranges::count(uncounted, key) > 0;
}

bool is_state(const std::string& key) {
  constexpr std::array others = {until_annotation, ready_timeout_annotation, opened_annotation, admission_annotation};
  return is_uncounted(key) || std::ranges::count(others, key) > 0 ||
         (key != for_annotation && std::ranges::count(input_annotations, key) > 0);
}

bool names_other_controller(const Workload& job, const std::string& label) {
  return label == queue_label || std::ranges::count(job.type->skip_if_label, label) > 0;
}

/// Returns an empty string if the Job is within the limits.
std::string why_too_large(const Workload& job) {
  std::size_t keys = 0;
  std::size_t bytes = 0;
  std::pair<std::size_t, std::string_view> largest;
  const auto count = [&](const std::string& key, std::string_view value) {
    if (!is_own(key)) return;
    ++keys;
    bytes += key.size() + value.size();
    largest = std::max(largest, {value.size(), key});
  };
  for (const auto& [key, value] : job.labels) count(key, value);
  for (const auto& [key, value] : job.annotations)
    if (!is_uncounted(key)) count(key, value);
  for (const std::string& gate : job.scheduling_gates) count(gate, {});
  const char* what = job.type->is_pod() ? "labels, annotations and scheduling gates" : "labels and annotations";
  if (keys > max_own_keys)
    return fmt::format("it has {} {} of Konductor, and the limit is {}", keys, what, max_own_keys);
  if (bytes <= max_own_bytes) return {};
  return fmt::format("its {} of Konductor have {} bytes, and the limit is {}. The largest is {}", what, bytes,
                     max_own_bytes, largest.second);
}

/// Keeps the newest marks. A marked claim is deleted before the Job asks for another, so older marks name no claim.
std::string newest_marks(const std::string& marks) {
  if (marks.size() <= max_own_bytes) return marks;
  const std::size_t comma = marks.find(',', marks.size() - max_own_bytes);
  return comma == std::string::npos ? "" : marks.substr(comma + 1);
}

/// An assignment could keep the large buffer.
void replace(std::string& text, std::string shorter) {
  text.swap(shorter);
}

/// A Pod does not start while it has a gate of another controller, except for the later_gates. So no patch is ever
/// made from a shortened list.
void trim_gates(Workload& pod) {
  std::vector<std::string> kept;
  std::size_t own = 0;
  std::size_t others = 0;
  for (std::string& gate : pod.scheduling_gates) {
    const bool is_later = std::ranges::count(pod.type->later_gates, gate) > 0;
    if (is_later || (is_own(gate) ? ++own <= max_own_keys : ++others <= max_other_gates))
      kept.push_back(std::move(gate));
  }
  pod.scheduling_gates = std::move(kept);
}

}  // namespace

void trim(Workload& job) {
  job.too_large = why_too_large(job);
  const bool fits = job.too_large.empty();
  std::erase_if(job.annotations, [fits](const auto& one) { return fits ? !is_own(one.first) : !is_state(one.first); });
  for (auto& [key, value] : job.annotations) {
    if (value.size() <= max_value_bytes || (fits && !is_uncounted(key))) continue;
    replace(value, key == started_annotation ? newest_marks(value) : kube::cut_text(value, max_value_bytes));
  }
  if (!fits)
    std::erase_if(job.labels,
                  [&job](const auto& one) { return is_own(one.first) && !names_other_controller(job, one.first); });
  trim_gates(job);
  for (std::string* name : {&job.pod_group, &job.end_reason}) replace(*name, kube::cut_text(*name, max_name_bytes));
}

void drop_unread_labels(Workload& job) {
  std::erase_if(job.labels,
                [&job](const auto& one) { return !is_own(one.first) && !names_other_controller(job, one.first); });
}

std::string fingerprint(std::string_view text) {
  if (text.size() <= max_name_bytes) return std::string(text);
  return fmt::format("{} bytes, hash {:x}", text.size(), std::hash<std::string_view>{}(text));
}

}  // namespace konductor::jobs
