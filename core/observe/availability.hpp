#pragma once

#include "core/model/kind.hpp"
#include "core/observe/object_watch.hpp"

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

/// A decision that waits for a primitive of another kind lets that kind answer.
namespace konductor::core {

/// The part of a loaded kind that such an answer needs.
struct AwaitableKind {
  kube::Resource resource;
  FactsDeclaration facts;
  bool has_identity = false;  // a value is then typed as the identity of a claim is
};

[[nodiscard]] std::vector<AwaitableKind> awaitable_kinds(std::span<const KindDeclaration> kinds);

/// A watch must keep these fields for add_availability().
inline constexpr std::array availability_fields{"metadata.generation", "spec", "status"};

/// Adds the answer of `kind` about `object` in the namespace `ns` to `shown`, which has the object's name.
void add_availability(ObservedObject& shown, const AwaitableKind& kind, const std::string& ns,
                      const CachedObject& object, const std::string& value, std::int64_t now);

}  // namespace konductor::core
