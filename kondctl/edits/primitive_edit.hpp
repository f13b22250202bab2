#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <span>
#include <string>
#include <vector>

/// Turns the flag values (`fields`) of `kondctl KIND create` and `set` into a primitive or a patch.
namespace konductor::kondctl {

/// Returns the object for `create`.
[[nodiscard]] nlohmann::json compose_primitive(const core::KindDeclaration& kind, const std::string& name,
                                               std::span<const core::FixedValue> fields);
/// Returns the primitive with the defaults of the plugin's schema, which the API server would add.
[[nodiscard]] nlohmann::json with_spec_defaults(const core::KindDeclaration& kind, nlohmann::json primitive);
/// Returns a merge patch of only these fields, for `set`.
[[nodiscard]] nlohmann::json compose_change(std::span<const core::FixedValue> fields);
/// Returns what was set, for a message: "size 6, grace 10s".
[[nodiscard]] std::string describe_fields(std::span<const core::FixedValue> fields);
/// Returns the end of the error that `create` reports if the object exists: the command that changes it.
[[nodiscard]] std::string how_to_change(const core::KindDeclaration& kind);
/// Returns a warning if the object has already opened or failed. `subject` names the object.
[[nodiscard]] std::optional<std::string> find_no_effect_warning(const core::KindDeclaration& kind,
                                                                const std::string& subject,
                                                                const nlohmann::json& object);

struct MissingFlag {
  std::string path;      // of the field that the schema requires
  std::string sentence;  // "--a needs --b"
};
/// Returns a missing flag: if --a sets spec.x.a, and spec.x also requires the field b, then --b is needed too.
[[nodiscard]] std::optional<MissingFlag> find_missing_flag(const core::KindDeclaration& kind,
                                                           const core::CommandDeclaration& command,
                                                           std::span<const core::FixedValue> fields);

/// A nested object of the spec that a flag creates as a side effect, by setting one of its fields.
struct ImpliedObject {
  std::string flag;
  std::string path;  // "spec.perTag"
};
/// Omits an object that the user has asked for by name, as --per-tag does for spec.perTag.
[[nodiscard]] std::vector<ImpliedObject> implied_objects(const core::CommandDeclaration& command,
                                                         std::span<const core::FixedValue> fields);
/// Returns a warning with the command to undo it, if `after` has the object and `before` does not.
[[nodiscard]] std::optional<std::string> find_implied_object_warning(const core::KindDeclaration& kind,
                                                                     const ImpliedObject& implied,
                                                                     const nlohmann::json& before,
                                                                     const nlohmann::json& after);

}  // namespace konductor::kondctl
