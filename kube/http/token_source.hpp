#pragma once

#include "kube/client/clock.hpp"
#include "kube/values/error.hpp"

#include <functional>
#include <string>

namespace konductor::kube {

/// Provides the bearer token, if any. It is fixed, or comes from a rotated file, as for a service account.
class TokenSource {
 public:
  using ReadFile = std::function<Result<std::string>(const std::string& path)>;

  /// `token` is used until `file` has been read. If both are empty, there is no token.
  TokenSource(std::string token, std::string file, ReadFile read_file);

  /// Returns the value of the header Authorization, or an empty string. The file is read again 10 s after the last
  /// success. If that fails, the old token stays in use.
  Result<std::string> authorization(MonoTime now);

  /// Call this after a 401 for `authorization`. Reads the file again, and returns true if it has another token, which
  /// the caller should try once.
  bool renew(const std::string& authorization, MonoTime now);

 private:
  Result<void> read(MonoTime now);

  std::string token_;
  std::string file_;
  ReadFile read_file_;
  MonoTime read_at_;
  bool was_read_ = false;
};

}  // namespace konductor::kube
