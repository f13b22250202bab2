#include "kube/os/heap.hpp"

#include <malloc.h>

namespace konductor::kube {

void trim_heap() {
#ifdef __GLIBC__
  malloc_trim(0);
#endif
}

}  // namespace konductor::kube
