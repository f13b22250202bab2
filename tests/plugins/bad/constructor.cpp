// Added to bad.c: code that runs inside dlopen, and what it does wrong.
#include <cstdio>
#include <cstdlib>
#include <iostream>
#include <stdexcept>

namespace {

struct Constructor {
  Constructor() {
#if defined(CONSTRUCTOR_THROWS)
    throw std::runtime_error("no lamp today");
#elif defined(CONSTRUCTOR_EXITS)
    std::exit(0);
#elif defined(CONSTRUCTOR_CRASHES)
    std::abort();
#elif defined(CONSTRUCTOR_PRINTS)
    std::cout << "noise of a constructor\n";
    std::atexit([] { std::puts("noise at the end"); });
#endif
  }
};

const Constructor constructor;

}  // namespace
