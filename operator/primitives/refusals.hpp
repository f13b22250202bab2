#pragma once

#include "kube/client/clock.hpp"
#include "kube/values/error.hpp"

#include <map>
#include <string>

namespace konductor::engine {

/// Requests of one sort that the API server refuses because the operator lacks a right. Rights are given by namespace,
/// so refusals are tracked by namespace. While the server refuses, only one request is sent now and then, to find out
/// whether somebody has granted the right.
class Refusals {
 public:
  /// Returns false if the request would be refused, or if another request is already finding out whether it still is.
  [[nodiscard]] bool may_send(const std::string& ns, kube::MonoTime now) const;
  /// Returns when to call may_send() again if nothing else happens. This is always later than `now`.
  [[nodiscard]] kube::MonoTime ask_again(const std::string& ns, kube::MonoTime now) const;
  /// Returns the server's message, or an empty text if no refusal is known.
  [[nodiscard]] std::string words(const std::string& ns) const;

  /// Call this when a request is sent. While the server refuses, the answer shows whether it still does.
  void begin_attempt(const std::string& ns);
  /// Notes how a request was answered. `error` is null if the server accepted the request, or refused only this object.
  /// After a refusal for lack of a right, the next request may be sent at `again`. Returns true if the server had
  /// refused until now, and no longer does.
  bool learn(const std::string& ns, const Error* error, kube::MonoTime again);

 private:
  struct Refused {
    std::string words;
    kube::MonoTime until{};
    bool trying = false;
  };
  std::map<std::string, Refused> refused_;
};

}  // namespace konductor::engine
