#pragma once

#include "core/model/kind.hpp"
#include "core/observe/object_watch.hpp"

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

/// A plugin can wait for a primitive of another kind. That kind's own plugin then says whether it is available.
namespace konductor::core {

struct AwaitableKind {
  kube::Resource resource;
  FactsDeclaration facts;
  bool has_identity = false;  // its claims have keys, so an awaited value is validated as a key
};

[[nodiscard]] std::vector<AwaitableKind> awaitable_kinds(std::span<const KindDeclaration> kinds);

/// A watch must cache these fields for add_availability().
inline constexpr std::array availability_fields{"metadata.generation", "spec", "status"};

/// Asks the plugin of `kind` whether the primitive `object` (named `ns`/`shown.name`) is available, and stores the
/// answer in `shown`. `value` is what the wait is for, such as a key; it may be empty. `now` is in microseconds.
void add_availability(ObservedObject& shown, const AwaitableKind& kind, const std::string& ns,
                      const CachedObject& object, const std::string& value, std::int64_t now);

}  // namespace konductor::core
