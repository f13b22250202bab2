#include "core/crash/crash_handler.hpp"
#include "core/loader/foreign_code.hpp"
#include "core/loader/plugin_process.hpp"
#include "kube/os/clock.hpp"
#include "operator/program/app.hpp"
#include "operator/program/options.hpp"

#include <cstdio>
#include <exception>

int main(int argc, char** argv) {
  using namespace konductor::engine;
  konductor::core::report_crashes("konductor");
  try {
    // The operator starts this program again as a child process, to run plugins in isolation.
    if (const auto code = konductor::core::serve_if_child(argc, argv, konductor::kube::thread_now)) return *code;
    const auto options = parse_options(argc, argv);
    if (!options) {
      std::fprintf(stderr, "konductor: %s\n", options.error().detail.c_str());
      return 2;
    }
    if (options->task == Task::help) return print_result(options->help);
    if (options->task == Task::version) return print_result("konductor " KONDUCTOR_VERSION "\n");
    const int code = run(*options);
    // The plugins' destructors run at exit. Whatever they print must go to standard error, not into the result.
    konductor::core::divert_output();
    return code;
  } catch (const std::exception& error) {
    std::fprintf(stderr, "konductor: %s\n", error.what());
    return 1;
  }
}
