// The preset `coverage` links this into each program. A program and its plugins write gcov's counters only in exit().
#include <signal.h>
#include <stdlib.h>

// kondctl ends with _Exit().
void _Exit(int code) {
  exit(code);
}

// The operator ends the process of a plugin with SIGKILL. Before that, tests/harness/world.py sends it this signal.
__attribute__((constructor)) static void exit_on_signal(void) {
  signal(SIGRTMAX, exit);
}
