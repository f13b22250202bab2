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

/// Prints results to `out` and messages to `err`. Each message is one line, with control characters escaped.
class Console {
 public:
  Console(std::ostream& out, std::ostream& err, const GlobalOptions& options)
      : out_(&out), err_(&err), verbosity_(options.verbosity), quiet_(options.quiet) {}
  /// `sink` gets what `err` would get. Results are dropped.
  Console(std::function<void(const Note& output)> sink, const GlobalOptions& options)
      : sink_(std::move(sink)), verbosity_(options.verbosity), quiet_(options.quiet) {}

  void print(std::string_view text);  // a result, unchanged
  /// Returns whether a result could not be written: the disk is full, or the reader has gone.
  [[nodiscard]] bool could_not_write() const;
  void error(std::string_view message, const ErrorCause& cause = {});
  /// Stores the cause of an error that is printed separately. advise() chooses its advice by the stored causes.
  void add_cause(const ErrorCause& cause);
  [[nodiscard]] const std::vector<ErrorCause>& causes() const { return causes_; }
  [[nodiscard]] const std::string& errors() const { return errors_; }
  /// Prints an informational message. With -q only Topic::error is printed.
  void note(std::string_view message, Topic topic = Topic::none);
  /// Prints "Warning: TEXT" as kubectl does, unless -q is given. It prints the first 20 distinct warnings.
  void warning(std::string_view text);
  void detail(std::string_view message);  // printed only with -v
  /// Prints a message, and then `text` unchanged, for the user to copy. Prints nothing with -q.
  void lines(std::string_view message, std::string_view text);

  /// From now on, output is dropped if its reader does not take it within 20 ms. A command that holds a claim must
  /// renew and release it in time, even if nobody reads its output.
  void never_block() { may_block_ = false; }

 private:
  void write_line(std::string_view message, Topic topic = Topic::none);
  void write(const Note& output);
  [[nodiscard]] bool can_write(StandardFile file) const;

  std::ostream* out_ = nullptr;  // both are null if there is a sink
  std::ostream* err_ = nullptr;
  std::function<void(const Note& output)> sink_;
  int verbosity_;
  bool quiet_;
  bool may_block_ = true;
  std::string errors_;  // all error messages so far, one on each line
  std::vector<ErrorCause> causes_;
  std::set<std::string> warnings_;
};

}  // namespace konductor::kondctl
