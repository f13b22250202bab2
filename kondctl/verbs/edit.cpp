#include "core/decision/description.hpp"
#include "core/model/primitive.hpp"
#include "kondctl/commands/name_flags.hpp"
#include "kondctl/edits/primitive_edit.hpp"
#include "kondctl/edits/value_reset.hpp"
#include "kondctl/protocol/machine/retry_delay.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/deletion_warning.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/api_messages.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace konductor::kondctl {

namespace {

using nlohmann::json;

std::string subject(const Session& session) {
  return session.options.kind->names.singular + " " + kube::to_string(session.primitive());
}

std::string resource_text(const Session& session) {
  return to_string(session.options.kind->primitive_resource()) + " " + kube::to_string(session.primitive());
}

std::string result_of_edit(const ActionOptions& options, Format format, const json& object,
                           const std::string& sentence) {
  if (format == Format::json || format == Format::yaml) return to_text(object, format);
  if (format == Format::name) return resource_line(options.kind->names.singular, options.kind->group, options.name);
  return sentence + (options.dry_run == DryRun::none ? "\n" : " (dry run)\n");
}

void print(Session& session, const json& object, const std::string& sentence) {
  session.console.print(result_of_edit(session.options, session.global.output, object, sentence));
}

std::string with_fields(const std::string& text, const ActionOptions& options) {
  const std::string fields = describe_fields(options.fields);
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

/// Says what the spec means that was just stored. The change is made, so nothing here fails the command.
void remark_on(Session& session, const json& object) {
  const core::KindDeclaration& kind = *session.options.kind;
  if (kind.consumes() && session.options.claim.lifetime != core::ClaimLifetime::unspecified) {
    session.console.warning("--lifetime has no effect: the grants of a " + kind.names.singular +
                            " are used at once, and nobody holds them");
  }
  if (!kind.facts.describe || session.global.quiet) return;
  const auto facts = core::describe(kind, std::make_shared<const json>(object), session.client->server_now());
  if (!facts) return session.console.detail("cannot describe " + subject(session) + ": " + facts.error().detail);
  for (const std::string& remark : facts->remarks) session.console.note(remark);
}

/// Warns of those who wait for the primitive that was just deleted. It is gone, so nothing here fails the command.
void warn_of_waiters(Session& session, const json& object, kube::MonoTime until) {
  constexpr auto longest_list = std::chrono::seconds{3};
  const core::KindDeclaration& kind = *session.options.kind;
  if (session.global.quiet) return;
  std::optional<std::vector<json>> claims;
  if (kind.mode == core::Mode::granted) {
    const std::string ns = core::may_be_held_elsewhere(object) ? std::string{} : session.primitive().ns;
    const auto selector = fmt::format("spec.{}={},status.phase!=Granted", kind.primitive_field, session.options.name);
    auto listed = session.list(kind.claim_resource(), ns, selector,
                               std::min<kube::MonoTime>(until, kube::mono_now() + longest_list));
    if (listed) {
      claims = std::move(*listed);
    } else {
      session.console.detail(listed.error().detail);
    }
  }
  const std::string warning = deletion_warning(kind, object, std::move(claims));
  if (!warning.empty()) session.console.warning(warning);
}

ExitCode reset_values(Session& session, const ValueReset& reset) {
  const kube::Resource resource = session.options.kind->primitive_resource();
  const kube::NamespacedName name = session.primitive();
  const auto refuse = [&session](ExitCode code, const std::string& why) {
    session.console.error("cannot reset " + subject(session) + ": " + why);
    return code;
  };
  const auto succeed = [&session](const json& object) {
    print(session, object, with_fields("reset " + subject(session), session.options));
    if (const std::string why = why_not_ready(object); !why.empty())
      session.console.note("the reset takes effect when " + subject(session) + " is ready again: " + why);
    return ExitCode::done;
  };
  if (const std::string why = reset.why_too_many(); !why.empty()) return refuse(ExitCode::usage, why);
  RetryDelay delay(std::chrono::milliseconds{10}, std::chrono::milliseconds{500}, std::random_device{}());
  for (std::string since;; std::this_thread::sleep_for(delay.next())) {
    const kube::MonoTime until = kube::mono_now() + Session::for_objects;
    const auto object = session.ask(kube::get(resource, name), "get " + resource_text(session), until);
    if (!object) return report(session.console, object.error());
    // The answer to the last patch was lost, and the same patch has then met a conflict.
    if (!since.empty() && reset.is_stored(*object, since)) return succeed(*object);
    const kube::WallTime now = session.client->exact_now().server;
    const auto refusal = reset.why_refused(*object, now);
    if (!refusal) return refuse(ExitCode::failed, refusal.error().detail);
    if (!refusal->empty()) return refuse(ExitCode::refused, *refusal);
    if (const std::string full = reset.why_full(*object); !full.empty()) {
      if (kube::mono_now() < session.limit(Session::for_objects)) continue;
      return refuse(ExitCode::unreachable,
                    fmt::format("{}. Check that the operator runs (`kondctl status {} {} -n {}`), and try again", full,
                                session.options.kind->display_name(), name.name, name.ns));
    }
    since = reset.since(*object, now);
    const auto changed = session.ask(kube::strict(kube::merge_patch(resource, name, reset.patch(*object, since))),
                                     "patch " + resource_text(session), until);
    if (changed) return succeed(*changed);
    if (changed.error().code != Errc::conflict || kube::mono_now() >= session.limit(Session::for_claims))
      return report(session.console, changed.error());
  }
}

}  // namespace

ExitCode print_manifest(const ActionOptions& options, const GlobalOptions& global, Console& console) {
  json object = compose_primitive(*options.kind, options.name, options.fields);
  // As with kubectl, the manifest has a namespace only if the user has named one.
  const kube::NamespacedName name{options.name_ns.empty() ? global.ns : options.name_ns, options.name};
  if (!name.ns.empty()) object["metadata"]["namespace"] = name.ns;
  const std::string created = fmt::format("created {} {}", options.kind->names.singular, kube::to_string(name));
  console.print(result_of_edit(options, global.output, object, with_fields(created, options)));
  return ExitCode::done;
}

ExitCode create(Session& session) {
  const ActionOptions& options = session.options;
  const json object = compose_primitive(*options.kind, options.name, options.fields);
  auto request = kube::strict(kube::create(options.kind->primitive_resource(), session.primitive().ns, object));
  if (options.dry_run == DryRun::server) request.target += "&dryRun=All";
  const auto made = session.ask(request, "create " + resource_text(session), session.limit(Session::for_objects));
  if (!made) {
    Error error = made.error();
    if (error.code == Errc::already_exists) error.detail += how_to_change(*options.kind);
    return report(session.console, error);
  }
  print(session, *made, with_fields("created " + subject(session), options));
  remark_on(session, *made);
  return ExitCode::done;
}

ExitCode set(Session& session) {
  const ActionOptions& options = session.options;
  const kube::NamespacedName name = session.primitive();
  const auto implied = implied_objects(*options.command, options.fields);
  Result<json> before(boost::system::in_place_value, json::object());
  if (!implied.empty()) {
    before = session.ask(kube::get(options.kind->primitive_resource(), name), "get " + resource_text(session),
                         session.limit(Session::for_objects));
    // The right to patch is enough for the change itself.
    if (!before && before.error().code != Errc::forbidden) return report(session.console, before.error());
  }
  const auto patch = kube::merge_patch(options.kind->primitive_resource(), name, compose_change(options.fields));
  const auto changed =
      session.ask(kube::strict(patch), "patch " + resource_text(session), session.limit(Session::for_objects));
  if (!changed) {
    // Only the API server knows whether the object has the field already.
    const auto lacked = find_missing_flag(*options.kind, *options.command, options.fields);
    if (!lacked || !kube::lacks_required_field(changed.error(), lacked->path))
      return report(session.console, changed.error());
    session.console.error(lacked->sentence + ", because " + subject(session) + " has no " + lacked->path);
    return ExitCode::usage;
  }
  print(session, *changed, with_fields("set " + subject(session), options));
  for (const ImpliedObject& one : implied) {
    const std::string warning = before ? implied_object_warning(*options.kind, one, *before, *changed) : "";
    if (!warning.empty()) session.console.warning(warning);
  }
  remark_on(session, *changed);
  const std::string in_vain = why_change_has_no_effect(*options.kind, subject(session), *changed);
  if (!in_vain.empty()) session.console.note(in_vain);
  return ExitCode::done;
}

ExitCode reset(Session& session) {
  const core::KindDeclaration& kind = *session.options.kind;
  const ValueReset of_values(kind, *session.options.command, session.options.fields);
  if (!of_values.empty()) return reset_values(session, of_values);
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
  const core::KindDeclaration& kind = *session.options.kind;
  const kube::NamespacedName name = session.primitive();
  const kube::MonoTime until = session.limit(Session::for_objects);
  while (true) {
    const auto object = session.ask(kube::get(kind.primitive_resource(), name), "get " + resource_text(session), until);
    if (!object && object.error().code == Errc::not_found && session.options.ignore_not_found) {
      if (const auto note = kind_as_namespace(session.options); !note.empty()) session.console.note(note);
      return ExitCode::done;
    }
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
    warn_of_waiters(session, *object, until);
    return ExitCode::done;
  }
}

}  // namespace konductor::kondctl
