#pragma once

#include <string>

namespace konductor::kondctl {

/// Classifies a Note, so that an SDK can choose a log level without parsing the text. docs/stdio.md lists the topics.
enum class Topic {
  none,
  waiting,
  retry,
  deadlock,
  permission,  // the command that grants a missing permission
  setup,       // a configuration problem, which recurs until a flag or an object is changed
  error
};

/// A message for stderr.
struct Note {
  std::string text;
  Topic topic = Topic::none;
};

}  // namespace konductor::kondctl
