#pragma once

#include <string>

namespace konductor::kondctl {

/// Lets a program choose how to log a message without reading it. docs/stdio.md lists the topics and their levels.
enum class Topic {
  none,
  waiting,
  retry,
  deadlock,
  permission,  // the command that grants a missing permission
  setup,       // each such command repeats it until somebody changes a flag or an object
  error
};

/// A message for stderr.
struct Note {
  std::string text;
  Topic topic = Topic::none;
};

}  // namespace konductor::kondctl
