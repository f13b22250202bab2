#include "kondctl/commands/suggestion.hpp"

#include "kube/values/text.hpp"

#include <konductor/detail/edit_distance.hpp>

#include <cstddef>
#include <fmt/format.h>

namespace konductor::kondctl {

std::string suggestion(std::string_view word, std::span<const std::string> words) {
  constexpr std::size_t max_length = 64;
  if (word.size() > max_length) return {};
  std::string best;
  std::size_t best_distance = 3;  // one more than the two edits that are allowed
  for (const std::string& candidate : words) {
    const std::size_t edits = plugin::detail::edit_distance(word, candidate);
    if (edits < best_distance && edits * 2 <= candidate.size()) {
      best_distance = edits;
      best = candidate;
    }
  }
  return best;
}

std::string did_you_mean(std::string_view word, std::span<const std::string> words) {
  const std::string best = suggestion(word, words);
  return best.empty() ? std::string{} : fmt::format("; did you mean {}?", kube::quoted(best));
}

}  // namespace konductor::kondctl
