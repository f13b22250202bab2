#pragma once

namespace konductor::kube {

/// Returns the free pages of the heap to the kernel. By itself glibc returns only those at the heap's end, so a process
/// would stay as large as its largest parsed response. Takes some milliseconds.
void trim_heap();

}  // namespace konductor::kube
