#pragma once

#include "core/model/wait_verdict.hpp"
#include "kondctl/protocol/wait/wait_machine.hpp"
#include "kube/values/error.hpp"
#include "kube/values/object_meta.hpp"

#include <nlohmann/json_fwd.hpp>

#include <memory>
#include <string>

namespace konductor::kondctl {

/// The primitive that a WaitMachine waits for, as the API server showed it last.
class AwaitedPrimitive {
 public:
  /// Stores a new state of the primitive. Fails if its metadata is invalid.
  [[nodiscard]] Result<void> update(std::shared_ptr<const nlohmann::json> object, const WaitRequest& request);
  void forget() { object_.reset(); }  // call this if the primitive does not exist

  [[nodiscard]] bool exists() const { return object_ != nullptr; }
  /// Returns whether the primitive lets its waiters pass.
  [[nodiscard]] bool is_served() const { return exists() && verdict_.kind == core::WaitVerdict::Kind::served; }
  [[nodiscard]] bool has_failed() const { return exists() && verdict_.kind == core::WaitVerdict::Kind::failed; }
  // Call the functions below only while exists() is true.
  [[nodiscard]] const nlohmann::json& object() const { return *object_; }
  [[nodiscard]] const kube::ObjectMeta& meta() const { return meta_; }
  [[nodiscard]] const core::WaitVerdict& verdict() const { return verdict_; }

  /// Pins the UID, so that a later object with the same name does not count. Call this when the wait or join begins.
  void bind() { uid_ = meta_.uid; }
  void unbind() { uid_.clear(); }
  [[nodiscard]] bool is_bound() const { return !uid_.empty(); }
  /// Returns whether the object was deleted and created again since bind().
  [[nodiscard]] bool is_replaced() const { return is_bound() && exists() && meta_.uid != uid_; }

 private:
  std::shared_ptr<const nlohmann::json> object_;
  kube::ObjectMeta meta_;
  core::WaitVerdict verdict_;
  std::string uid_;  // set by bind(); empty: any UID counts
};

}  // namespace konductor::kondctl
