#include "kondctl/why/graph/cause.hpp"

#include "kondctl/why/graph/wording.hpp"

#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {

Cure hint(std::string text, std::string command) {
  if (text.ends_with('.')) text.pop_back();
  return {Cure::Effect::none, std::move(text), std::move(command)};
}

Cure fix(std::string text, std::string command) {
  return {Cure::Effect::changes, std::move(text), std::move(command)};
}

Cure owners_decision(std::string text, std::string command) {
  return {Cure::Effect::owners_decision, std::move(text), std::move(command)};
}

Cure ending(const ObjectRef& worker, std::string text, std::string command) {
  return {Cure::Effect::ends_work, std::move(text), std::move(command), worker};
}

Cure deletion(const ObjectRef& worker, std::string text) {
  return ending(worker, std::move(text), kubectl_command("delete", worker));
}

std::string line_of(const Cure& cure) {
  return sentence_of(cure) + (cure.command.empty() ? "" : " " + cure.command);
}

std::string sentence_of(const Cure& cure) {
  const char* mark = cure.effect == Cure::Effect::ends_work         ? "[ends work] "
                     : cure.effect == Cure::Effect::owners_decision ? "[owner's decision] "
                                                                    : "";
  return mark + cure.text + (cure.command.empty() ? "." : ":");
}

std::string kubectl_command(std::string_view verb, const ObjectRef& ref) {
  return fmt::format("kubectl {} {} {} -n {}", verb, shell_word(ref.type), shell_word(ref.name), shell_word(ref.ns));
}

std::string status_command(const ObjectRef& primitive) {
  return fmt::format("kondctl status {} {} -n {}", shell_word(primitive.type), shell_word(primitive.name),
                     shell_word(primitive.ns));
}

}  // namespace konductor::kondctl
