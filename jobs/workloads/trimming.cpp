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

// trim() first measures the keys that are meant for Konductor, and drops keys if they exceed the limits. Then it
// shortens the values and lists that the limits have not bounded.
namespace konductor::jobs {
namespace {

constexpr std::size_t max_value_bytes = 2048;  // more than the waiting_annotation ever has
constexpr std::size_t max_name_bytes = 256;
constexpr std::size_t max_other_gates = 64;

/// Konductor itself writes these annotations. The limits ignore them, so that our own writes exceed no limit.
constexpr std::array uncounted = {started_annotation, running_annotation, waiting_annotation, gave_back_annotation,
                                  used_timeout_annotation};

/// Misspelled keys count too, because they get a warning.
bool is_our_key(std::string_view key) {
  return key.contains("konductor") || key == admission_annotation;
}

bool is_uncounted(const std::string& key) {
  return std::ranges::contains(uncounted, key);
}

/// Returns whether the annotation stays even on a workload that is too large, because ending a run needs it.
bool is_always_kept(const std::string& key) {
  constexpr std::array others = {until_annotation, ready_timeout_annotation, opened_annotation, admission_annotation};
  return is_uncounted(key) || std::ranges::contains(others, key) ||
         (key != for_annotation && std::ranges::contains(input_annotations, key));
}

/// Returns whether the label shows that Kueue starts the workload, or that a parent workload has the claims for it.
bool names_other_controller(const Workload& workload, const std::string& label) {
  return label == queue_label || std::ranges::contains(workload.type->skip_if_label, label);
}

std::optional<std::string> find_size_problem(const Workload& workload) {
  std::size_t keys = 0;
  std::size_t bytes = 0;
  std::pair<std::size_t, std::string_view> largest;  // the size of the largest value, and its key
  const auto count = [&](const std::string& key, std::string_view value) {
    if (!is_our_key(key)) return;
    ++keys;
    bytes += key.size() + value.size();
    largest = std::max(largest, {value.size(), key});
  };
  for (const auto& [key, value] : workload.labels) count(key, value);
  for (const auto& [key, value] : workload.annotations)
    if (!is_uncounted(key)) count(key, value);
  for (const std::string& gate : workload.scheduling_gates) count(gate, {});
  const char* what = workload.type->is_pod() ? "labels, annotations and scheduling gates" : "labels and annotations";
  if (keys > max_own_keys)
    return fmt::format("it has {} {} of Konductor, and the limit is {}", keys, what, max_own_keys);
  if (bytes <= max_own_bytes) return std::nullopt;
  return fmt::format("its {} of Konductor have {} bytes, and the limit is {}. The largest is {}", what, bytes,
                     max_own_bytes, largest.second);
}

/// Shortens the started_annotation to its newest UIDs, which are at its end. A listed claim is deleted before the
/// workload gets another claim, so the older UIDs name no existing claim.
std::string newest_marks(const std::string& marks) {
  if (marks.size() <= max_own_bytes) return marks;
  const std::size_t comma = marks.find(',', marks.size() - max_own_bytes);
  return comma == std::string::npos ? "" : marks.substr(comma + 1);
}

/// The function swaps, because an assignment could keep the large buffer.
void replace(std::string& text, std::string shorter) {
  text.swap(shorter);
}

/// The patch that starts a Pod rewrites the list of scheduling gates, but never from a shortened one: a Pod starts only
/// when its foreign gates are all later_gates, and those are all kept.
void trim_gates(Workload& pod) {
  std::vector<std::string> kept;
  std::size_t own = 0;
  std::size_t others = 0;
  for (std::string& gate : pod.scheduling_gates) {
    const bool is_later = std::ranges::contains(pod.type->later_gates, gate);
    if (!is_later) {
      const bool is_ours = is_our_key(gate);
      std::size_t& count = is_ours ? own : others;
      const std::size_t limit = is_ours ? max_own_keys : max_other_gates;
      ++count;
      if (count > limit) continue;
    }
    kept.push_back(std::move(gate));
  }
  pod.scheduling_gates = std::move(kept);
}

}  // namespace

void trim(Workload& workload) {
  workload.too_large = find_size_problem(workload);
  const bool fits = !workload.too_large;
  std::erase_if(workload.annotations,
                [fits](const auto& entry) { return fits ? !is_our_key(entry.first) : !is_always_kept(entry.first); });
  // The limits have not bounded the uncounted annotations, nor any annotation of a workload that is too large.
  for (auto& [key, value] : workload.annotations) {
    if (value.size() <= max_value_bytes || (fits && !is_uncounted(key))) continue;
    replace(value, key == started_annotation ? newest_marks(value) : kube::cut_text(value, max_value_bytes));
  }
  const auto is_our_label = [&](const auto& label) {
    return is_our_key(label.first) && !names_other_controller(workload, label.first);
  };
  if (!fits) std::erase_if(workload.labels, is_our_label);
  trim_gates(workload);
  for (std::string* name : {&workload.pod_group, &workload.replica_of, &workload.end_reason})
    replace(*name, kube::cut_text(*name, max_name_bytes));
}

void drop_unread_labels(Workload& workload) {
  std::erase_if(workload.labels, [&workload](const auto& entry) {
    return !is_our_key(entry.first) && !names_other_controller(workload, entry.first);
  });
}

std::string fingerprint(std::string_view text) {
  if (text.size() <= max_name_bytes) return std::string(text);
  return fmt::format("{} bytes, hash {:x}", text.size(), std::hash<std::string_view>{}(text));
}

}  // namespace konductor::jobs
