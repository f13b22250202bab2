#pragma once

#include "kube/os/environment.hpp"

#include <string>
#include <vector>

namespace konductor::kube {

/// Returns the CAs of this system that Go, and so kubectl, trusts, as base64 of DER. Go reads each file in a
/// certificate directory, while OpenSSL finds only files that are named by their hash. Unreadable files are skipped.
/// Parsing is slow, so duplicates are left out, and so are the CAs in `already_loaded_file`, which may be empty.
std::vector<std::string> system_authorities(const Environment& environment, const std::string& already_loaded_file);

}  // namespace konductor::kube
