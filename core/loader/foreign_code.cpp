#include "core/loader/foreign_code.hpp"

#include <cstdio>
#include <cstdlib>
#include <fcntl.h>
#include <iostream>
#include <unistd.h>

namespace konductor::core {
namespace {

bool is_in_foreign_code = false;

void refuse_foreign_exit() {
  if (!is_in_foreign_code) return;
  std::fputs("a plugin has called exit()\n", stderr);
  ::_exit(1);
}

void send_output_to(int file) {
  std::cout.flush();
  std::fflush(stdout);
  ::dup2(file, STDOUT_FILENO);
}

}  // namespace

ForeignCode::ForeignCode() : output_(::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)) {
  // The static registers both handlers only once.
  [[maybe_unused]] static const int once = std::atexit(refuse_foreign_exit) + std::at_quick_exit(refuse_foreign_exit);
  if (output_ >= 0) divert_output();
  is_in_foreign_code = true;
}

ForeignCode::~ForeignCode() {
  is_in_foreign_code = false;
  if (output_ < 0) return;
  send_output_to(output_);
  ::close(output_);
}

void divert_output() {
  send_output_to(STDERR_FILENO);
}

}  // namespace konductor::core
