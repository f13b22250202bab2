// Added to bad.c: code that runs inside dlopen, and what it does wrong.
#include <cstdlib>
#include <iostream>
#include <stdexcept>
#include <vector>

namespace {

struct Constructor {
  Constructor() {
#if defined(CONSTRUCTOR_THROWS)
    throw std::runtime_error("no lamp today");
#elif defined(CONSTRUCTOR_EXITS)
    std::exit(0);
#elif defined(CONSTRUCTOR_CRASHES)
    std::abort();
#elif defined(CONSTRUCTOR_ALLOCATES)
    static const std::vector<char> hoard(std::size_t{700} << 20U, 'x');
#elif defined(CONSTRUCTOR_PRINTS)
    std::cout << "noise of a constructor\n";
#endif
  }
};

const Constructor constructor;

}  // namespace
