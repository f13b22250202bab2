#include "kondctl/why/graph/cause.hpp"

#include "kondctl/why/graph/wording.hpp"

#include <fmt/format.h>

namespace konductor::kondctl {

Fix deletion_fix(const ObjectRef& worker, std::string text) {
  return disruptive_fix(worker, std::move(text), kubectl_command("delete", worker));
}

Fix edit_fix(const ObjectRef& object, std::string text) {
  Fix fix = safe_fix(std::move(text), kubectl_command("edit", object));
  fix.edited = object;
  return fix;
}

Fix log_hint(const ObjectRef& worker, std::string text) {
  return hint(std::move(text), fmt::format("kubectl logs {}/{} -n {} --all-containers --tail=50", worker.type,
                                           shell_quoted(worker.name), shell_quoted(worker.ns)));
}

std::string line_of(const Fix& fix) {
  return sentence_of(fix) + (fix.command.empty() ? "" : " " + fix.command);
}

std::string sentence_of(const Fix& fix) {
  const char* mark = "";
  if (fix.effect == Fix::Effect::ends_work) mark = "[ends work] ";
  if (fix.effect == Fix::Effect::owners_decision) mark = "[owner's decision] ";
  return mark + fix.text + (fix.command.empty() ? "." : ":");
}

std::string kubectl_command(std::string_view verb, const ObjectRef& ref) {
  return fmt::format("kubectl {} {} {} -n {}", verb, shell_quoted(ref.type), shell_quoted(ref.name),
                     shell_quoted(ref.ns));
}

std::string status_command(const ObjectRef& primitive) {
  return fmt::format("kondctl status {} {} -n {}", shell_quoted(primitive.type), shell_quoted(primitive.name),
                     shell_quoted(primitive.ns));
}

}  // namespace konductor::kondctl
