#pragma once

#include "kondctl/commands/options.hpp"
#include "kondctl/os/file.hpp"
#include "kondctl/protocol/machine/note.hpp"

#include <functional>
#include <iosfwd>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace konductor::kondctl {

/// Prints results to `out`, and everything else to `err`. Each sentence is on one line, and made visible().
class Console {
 public:
  Console(std::ostream& out, std::ostream& err, const GlobalOptions& options)
      : out_(&out), err_(&err), verbosity_(options.verbosity), quiet_(options.quiet) {}
  /// `sink` gets what `err` would get. Results are dropped.
  Console(std::function<void(const Note& printed)> sink, const GlobalOptions& options)
      : sink_(std::move(sink)), verbosity_(options.verbosity), quiet_(options.quiet) {}

  /// Prints a result, unchanged.
  void print(std::string_view text);
  /// Returns whether a result could not be written: the disk is full, or the reader has gone.
  [[nodiscard]] bool has_failed() const;
  /// Says why the exit code is not 0.
  void error(std::string_view sentence, const ErrorCause& cause = {});
  /// Stores the cause of an error that is printed by another call. The advice at the end of a command depends on it.
  void add_cause(const ErrorCause& cause);
  [[nodiscard]] const std::vector<ErrorCause>& causes() const { return causes_; }
  [[nodiscard]] const std::string& errors() const { return said_; }
  /// Prints a sentence that is worth knowing. With -q it prints only errors.
  void note(std::string_view sentence, Topic topic = Topic::none);
  /// Prints a warning of the API server as kubectl does: "Warning: TEXT". Prints each text once, and only the first
  /// few. Not with -q.
  void warning(std::string_view text);
  /// Prints a sentence only with -v.
  void detail(std::string_view sentence);
  /// Prints a sentence, and then lines to copy, unchanged. Not with -q.
  void lines(std::string_view sentence, std::string_view text);

  /// For commands that must act in time, whatever happens to their messages. From now on, a reader that has stopped
  /// reading delays each message only for a moment. If there is still no room, the message is dropped.
  void never_wait() { waits_ = false; }

 private:
  void say(std::string_view sentence, Topic topic = Topic::none);
  void write(const Note& printed);
  [[nodiscard]] bool finds_room(StandardFile file) const;

  std::ostream* out_ = nullptr;  // both are null if there is a sink
  std::ostream* err_ = nullptr;
  std::function<void(const Note& printed)> sink_;
  int verbosity_;
  bool quiet_;
  bool waits_ = true;
  std::string said_;                // all errors so far
  std::vector<ErrorCause> causes_;  // of these errors
  std::set<std::string> warnings_;  // all texts so far, as printed
};

}  // namespace konductor::kondctl
