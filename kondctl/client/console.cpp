#include "kondctl/client/console.hpp"

#include "kube/values/text.hpp"

#include <chrono>
#include <cstddef>
#include <ostream>
#include <string>

namespace konductor::kondctl {

namespace {

constexpr std::size_t longest_sentence = 4000;  // with what is around it, a pipe takes it in one write
constexpr std::size_t longest_memory = std::size_t{1} << 16U;
constexpr std::size_t max_causes = 20;
constexpr std::size_t longest_warning = 1000;
constexpr std::size_t most_warnings = 20;  // a warning that has a time in it never comes twice
constexpr std::chrono::milliseconds moment{20};

}  // namespace

void Console::print(std::string_view text) {
  if (!sink_ && finds_room(StandardFile::output)) *out_ << text << std::flush;
}

bool Console::has_failed() const {
  return !sink_ && !*out_;
}

void Console::write(const Note& printed) {
  if (sink_) return sink_(printed);
  if (finds_room(StandardFile::error)) *err_ << printed.text << std::flush;
}

void Console::say(std::string_view sentence, Topic topic) {
  write({"kondctl: " + kube::one_line(sentence, longest_sentence) + '\n', topic});
}

void Console::error(std::string_view sentence, const ErrorCause& cause) {
  add_cause(cause);
  note(sentence, Topic::error);
}

void Console::add_cause(const ErrorCause& cause) {
  if (cause.reason != ErrorReason::none && causes_.size() < max_causes) causes_.push_back(cause);
}

void Console::note(std::string_view sentence, Topic topic) {
  if (topic == Topic::error && said_.size() < longest_memory) said_.append(sentence).append("\n");
  if (topic == Topic::error || !quiet_) say(sentence, topic);
}

void Console::warning(std::string_view text) {
  if (quiet_ || warnings_.size() == most_warnings) return;
  const auto [line, is_new] = warnings_.insert(kube::one_line(text, longest_warning));
  if (!is_new) return;
  write({"Warning: " + *line + '\n', Topic::setup});
  if (warnings_.size() == most_warnings) say("further warnings of the API server are not shown");
}

void Console::detail(std::string_view sentence) {
  if (verbosity_ > 0) say(sentence);
}

void Console::lines(std::string_view sentence, std::string_view text) {
  note(sentence, Topic::setup);
  if (!quiet_) write({std::string(text), Topic::setup});
}

bool Console::finds_room(StandardFile file) const {
  return waits_ || is_writable(file, moment);
}

}  // namespace konductor::kondctl
