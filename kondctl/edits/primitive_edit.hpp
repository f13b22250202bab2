#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <span>
#include <string>
#include <vector>

/// Returns the object for `create`, from the values of declared flags.
namespace konductor::kondctl {

[[nodiscard]] nlohmann::json compose_primitive(const core::KindDeclaration& kind, const std::string& name,
                                               std::span<const core::FixedValue> fields);
/// Returns a merge patch of only these fields, for `set`.
[[nodiscard]] nlohmann::json compose_change(std::span<const core::FixedValue> fields);
/// Returns what was set, for people: "size 6, grace 10s".
[[nodiscard]] std::string describe_fields(std::span<const core::FixedValue> fields);
/// Returns the end of the error that `create` reports if the object exists: the command that changes it.
[[nodiscard]] std::string how_to_change(const core::KindDeclaration& kind);
/// Returns why a change of this object comes too late, and what to do, or an empty text. `subject` names the object.
[[nodiscard]] std::string why_change_has_no_effect(const core::KindDeclaration& kind, const std::string& subject,
                                                   const nlohmann::json& object);

struct MissingFlag {
  std::string path;      // of the field that the schema requires
  std::string sentence;  // "--a needs --b"
};
/// Returns a flag that is not given, although another flag makes the object that requires its field.
[[nodiscard]] std::optional<MissingFlag> find_missing_flag(const core::KindDeclaration& kind,
                                                           const core::CommandDeclaration& command,
                                                           std::span<const core::FixedValue> fields);

/// An object in the spec that a flag makes in passing, because it sets one of its fields.
struct ImpliedObject {
  std::string flag;
  std::string path;  // "spec.perTag"
};
/// Leaves out an object if a given flag has its name, as --per-tag has: the user then asks for it.
[[nodiscard]] std::vector<ImpliedObject> implied_objects(const core::CommandDeclaration& command,
                                                         std::span<const core::FixedValue> fields);
/// Returns a warning if only `after` has the object, with its meaning and the way back. Otherwise it is empty.
[[nodiscard]] std::string implied_object_warning(const core::KindDeclaration& kind, const ImpliedObject& implied,
                                                 const nlohmann::json& before, const nlohmann::json& after);

}  // namespace konductor::kondctl
