#pragma once

namespace konductor::kube {

/// Gives the free pages of the heap back to the kernel. By itself the C library only gives back those at the heap's
/// end, so a process would stay as large as its largest parsed answer. Takes some milliseconds.
void trim_heap();

}  // namespace konductor::kube
