#pragma once

#include "kube/os/environment.hpp"

#include <openssl/types.h>

namespace konductor::kube {

/// Adds the CAs of this system to `store`: those that OpenSSL finds, and those that Go, and so kubectl, finds. Go reads
/// each file in a certificate directory, while OpenSSL finds only files that are named by their hash. Files and
/// certificates that cannot be read are skipped. This parses over a hundred certificates, so it is slow.
void add_system_authorities(X509_STORE* store, const Environment& environment);

}  // namespace konductor::kube
