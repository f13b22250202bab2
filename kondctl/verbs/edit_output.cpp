#include "kondctl/verbs/edit_output.hpp"

#include <nlohmann/json.hpp>

namespace konductor::kondctl {

std::string subject_of_primitive(const Session& session) {
  return session.options.kind->names.singular + " " + kube::to_string(session.primitive());
}

std::string resource_of_primitive(const Session& session) {
  return to_string(session.options.kind->primitive_resource()) + " " + kube::to_string(session.primitive());
}

std::string result_of_edit(const ActionOptions& options, Format format, const nlohmann::json& object,
                           const std::string& message) {
  if (is_structured(format)) return to_text(object, format);
  if (format == Format::name) return resource_line(options.kind->names.singular, options.kind->group, options.name);
  return message + (options.dry_run == DryRun::none ? "\n" : " (dry run)\n");
}

void print_edit(Session& session, const nlohmann::json& object, const std::string& message) {
  session.console.print(result_of_edit(session.options, session.global.output, object, message));
}

}  // namespace konductor::kondctl
