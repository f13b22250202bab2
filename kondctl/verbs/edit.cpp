#include "kondctl/commands/primitive_edit.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <string>

namespace konductor::kondctl {

namespace {

using nlohmann::json;

std::string subject(const Session& session) {
  return session.invocation.kind->names.singular + " " + kube::to_string(session.primitive());
}

std::string resource_text(const Session& session) {
  return to_string(session.invocation.kind->primitive_resource()) + " " + kube::to_string(session.primitive());
}

void print(Session& session, const json& object, const std::string& sentence) {
  const Format format = session.invocation.global.output;
  if (format == Format::json || format == Format::yaml) {
    session.console.print(to_text(object, format));
  } else if (format == Format::name) {
    session.console.print(resource_line(session.invocation.kind->names.singular, session.invocation.kind->group,
                                        session.invocation.name));
  } else {
    session.console.print(sentence + "\n");
  }
}

std::string with_fields(const std::string& text, const Session& session) {
  const std::string fields = described(session.invocation.fields);
  return fields.empty() ? text : text + ": " + fields;
}

std::string finalizers_of(const nlohmann::json& object) {
  const auto* names = kube::find_path(object, "metadata.finalizers");
  std::string text;
  if (names == nullptr || !names->is_array()) return text;
  for (const auto& name : *names)
    text += (text.empty() ? "" : ", ") + (name.is_string() ? name.get<std::string>() : "?");
  return text;
}

}  // namespace

ExitCode create(Session& session) {
  const Invocation& invocation = session.invocation;
  const json object = compose_primitive(*invocation.kind, invocation.name, invocation.fields);
  const auto request = kube::create(invocation.kind->primitive_resource(), session.primitive().ns, object);
  const auto made =
      session.ask(kube::strict(request), "create " + resource_text(session), session.limit(Session::for_objects));
  if (!made) {
    Error error = made.error();
    if (error.code == Errc::already_exists) error.detail += how_to_change(*invocation.kind);
    return report(session.console, error);
  }
  print(session, *made, with_fields("created " + subject(session), session));
  return ExitCode::done;
}

ExitCode set(Session& session) {
  const Invocation& invocation = session.invocation;
  const kube::NamespacedName name = session.primitive();
  const auto patch = kube::merge_patch(invocation.kind->primitive_resource(), name, compose_change(invocation.fields));
  const auto changed =
      session.ask(kube::strict(patch), "patch " + resource_text(session), session.limit(Session::for_objects));
  if (!changed) return report(session.console, changed.error());
  print(session, *changed, with_fields("set " + subject(session), session));
  const std::string in_vain = why_in_vain(*invocation.kind, subject(session), *changed);
  if (!in_vain.empty()) session.console.note(in_vain);
  return ExitCode::done;
}

ExitCode reset(Session& session) {
  const core::KindDeclaration& kind = *session.invocation.kind;
  const kube::NamespacedName name = session.primitive();
  const kube::MonoTime until = session.limit(Session::for_objects);
  // The answer also tells the server's time, with which the times of other objects are compared.
  const auto object = session.ask(kube::get(kind.primitive_resource(), name), "get " + resource_text(session), until);
  if (!object) return report(session.console, object.error());
  const json change = {{"spec", {{kind.since_field, kube::to_rfc3339_micro(session.client->exact_now().server)}}}};
  const auto changed = session.ask(kube::strict(kube::merge_patch(kind.primitive_resource(), name, change)),
                                   "patch " + resource_text(session), until);
  if (!changed) return report(session.console, changed.error());
  print(session, *changed, "reset " + subject(session));
  return ExitCode::done;
}

ExitCode remove(Session& session) {
  const core::KindDeclaration& kind = *session.invocation.kind;
  const kube::NamespacedName name = session.primitive();
  const kube::MonoTime until = session.limit(Session::for_objects);
  while (true) {
    const auto object = session.ask(kube::get(kind.primitive_resource(), name), "get " + resource_text(session), until);
    if (!object) return report(session.console, object.error());
    const kube::Preconditions same{kube::text_at(*object, "metadata.uid"), {}};
    const auto gone = session.ask(kube::delete_object(kind.primitive_resource(), name, same),
                                  "delete " + resource_text(session), until);
    // Another object of this name was created in between. The user's command means that one too.
    if (!gone && gone.error().code == Errc::conflict && kube::mono_now() < until) continue;
    // The object is gone: the answer to an earlier attempt was lost, or somebody else deleted it.
    if (!gone && gone.error().code != Errc::not_found) return report(session.console, gone.error());
    const bool stays = gone && !kube::text_at(*gone, "metadata.deletionTimestamp").empty();
    print(session, stays ? *gone : *object,
          (stays ? "deleting " : "deleted ") + subject(session) +
              (stays ? ": it stays until its finalizers are done (" + finalizers_of(*gone) + ")" : std::string{}));
    return ExitCode::done;
  }
}

}  // namespace konductor::kondctl
