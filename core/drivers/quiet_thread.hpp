#pragma once

#include <csignal>
#include <pthread.h>
#include <thread>
#include <utility>

namespace konductor::core {

/// Runs `work` on a detached thread that blocks all signals, so that they reach the event loop's thread.
template <class Work>
void start_quiet_thread(Work work) {
  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  std::thread(std::move(work)).detach();
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

}  // namespace konductor::core
