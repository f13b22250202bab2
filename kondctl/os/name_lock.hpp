#pragma once

#include "kube/values/error.hpp"

#include <cstdint>
#include <string>

namespace konductor::kondctl {

/// An inter-process lock, made by binding an abstract unix socket. It is exclusive within a network namespace, and so
/// among all containers of a Pod. The kernel releases it when the process ends, for whatever reason.
class NameLock {
 public:
  /// Returns false if another process holds the name. On success, releases any other name that this object held.
  Result<bool> take(const std::string& name);
  /// Returns the inode of the network namespace, or 0 if it is unknown. It is unique until the machine boots again.
  [[nodiscard]] static std::uint64_t scope();
  NameLock() = default;
  ~NameLock();
  NameLock(const NameLock&) = delete;
  NameLock& operator=(const NameLock&) = delete;

 private:
  int socket_ = -1;
  std::string name_;
};

}  // namespace konductor::kondctl
