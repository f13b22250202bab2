#pragma once

#include <array>
#include <csignal>
#include <string_view>

namespace konductor::core {

/// A thread must not block these signals, or the kernel kills the process at a fault without a report.
inline constexpr std::array crash_signals{SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGTRAP, SIGSYS, SIGABRT};

/// Makes this process write a report to stderr at each of `crash_signals` and at std::terminate(). The process then
/// dies by that signal. If it is PID 1, only a fault that repeats can kill it, and otherwise it exits with 128 plus the
/// signal's number. It waits at most half a second for stderr.
///
/// A signal stays as it is if it is ignored or has a handler. So sanitizers keep their handlers, and commands inherit
/// what this process has inherited. Call this once, at the start of main(). `program` must stay valid.
void report_crashes(std::string_view program);

/// Makes the reports say that this process runs a plugin. `plugin` is its file, or its name and version.
void name_plugin_in_crash_reports(std::string_view plugin);

/// Makes this process exit with `code`, and without a report, if errno is ENOMEM at SIGSEGV or SIGABRT.
void exit_if_crash_follows_failed_allocation(int code);

}  // namespace konductor::core
