#pragma once

#include <cstdio>
#include <exception>
#include <initializer_list>

/// Part of konductor/testing.hpp: a minimal runner for plugins without a test framework.
namespace konductor::plugin::testing {

struct NamedTest {
  const char* name;
  bool (*passes)();
};

/// Runs all tests, prints a line for each, and returns the exit code for main. A test that throws has failed.
inline int run_tests(std::initializer_list<NamedTest> tests) {
  int code = 0;
  for (const NamedTest& test : tests) {
    bool has_passed = false;
    try {
      has_passed = test.passes();
    } catch (const std::exception& error) {
      std::printf("exception: %s\n", error.what());
    }
    std::printf("%s: %s\n", has_passed ? "passed" : "FAILED", test.name);
    if (!has_passed) code = 1;
  }
  return code;
}

}  // namespace konductor::plugin::testing
