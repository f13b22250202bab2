#pragma once

#include "kondctl/verbs/output.hpp"

#include <string>

/// What the verbs that write a primitive print.
namespace konductor::kondctl {

[[nodiscard]] std::string subject_of_primitive(const Session& session);   // "SINGULAR NAMESPACE/NAME"
[[nodiscard]] std::string resource_of_primitive(const Session& session);  // "PLURAL.GROUP NAMESPACE/NAME"

/// Returns the object in the format of -o, or else the message.
[[nodiscard]] std::string result_of_edit(const ActionOptions& options, Format format, const nlohmann::json& object,
                                         const std::string& message);
void print_edit(Session& session, const nlohmann::json& object, const std::string& message);

}  // namespace konductor::kondctl
