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

/// The part of a KindDeclaration that add_availability() needs.
struct AwaitableKind {
  kube::Resource resource;
  FactsDeclaration facts;
  bool has_identity = false;  // an awaited value then follows the rules of identity.hpp
};

[[nodiscard]] std::vector<AwaitableKind> awaitable_kinds(std::span<const KindDeclaration> kinds);

/// A watch must cache these fields for add_availability().
inline constexpr std::array availability_fields{"metadata.generation", "spec", "status"};

/// Stores in `shown` whether `object`, named `ns`/`shown.name`, is available for `value`, according to `kind`.
void add_availability(ObservedObject& shown, const AwaitableKind& kind, const std::string& ns,
                      const CachedObject& object, const std::string& value, std::int64_t now);

}  // namespace konductor::core
