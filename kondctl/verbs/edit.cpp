// The verbs that write a primitive: create, set, reset and delete.
#include "core/decision/description.hpp"
#include "core/model/primitive.hpp"
#include "kondctl/commands/name_flags.hpp"
#include "kondctl/edits/primitive_edit.hpp"
#include "kondctl/edits/until_flag.hpp"
#include "kondctl/edits/value_reset.hpp"
#include "kondctl/protocol/machine/retry_delay.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/deletion_warning.hpp"
#include "kondctl/verbs/edit_output.hpp"
#include "kondctl/verbs/spec_warning.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/api_messages.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <thread>
#include <utility>
#include <vector>

// kube::strict() adds the query "?fieldValidation=Strict". That is why this file appends further parameters with "&".

namespace konductor::kondctl {
namespace {

using nlohmann::json;

using Fields = std::vector<core::FixedValue>;

std::string with_fields(const std::string& text, const Fields& fields) {
  const std::string described = describe_fields(fields);
  return described.empty() ? text : text + ": " + described;
}

std::string finalizers_of(const nlohmann::json& object) {
  const auto* finalizers = kube::find_path(object, "metadata.finalizers");
  if (finalizers == nullptr || !finalizers->is_array()) return {};
  std::vector<std::string> names;
  for (const auto& name : *finalizers) names.push_back(name.is_string() ? name.get<std::string>() : "?");
  return fmt::to_string(fmt::join(names, ", "));
}

/// Prints the plugin's refusal of the spec, and its remarks. The command has succeeded, so neither is an error.
void print_remarks(const ActionOptions& options, Console& console, const json& object, kube::WallTime now) {
  const core::KindDeclaration& kind = *options.kind;
  if (kind.consumes() && options.claim.lifetime != core::ClaimLifetime::unspecified)
    console.warning(fmt::format("--lifetime has no effect: the grants of a {} are used at once, and nobody holds them",
                                kind.names.singular));
  if (const auto warning = find_spec_warning(kind, object, now)) console.warning(*warning);
  if (!kind.facts.describe) return;
  const auto facts = core::describe(kind, std::make_shared<const json>(object), now);
  if (!facts)
    return console.detail(
        fmt::format("cannot describe {} {}: {}", kind.names.singular, options.name, facts.error().detail));
  for (const std::string& remark : facts->remarks) console.note(remark);
}

void print_remarks(Session& session, const json& object) {
  if (!session.global.quiet) print_remarks(session.options, session.console, object, session.client->server_now());
}

/// Returns the fields to write, or an error if the plugin does not understand the result. `stored` is null for a new
/// primitive. A fault that is already stored must not prevent another change.
Result<Fields> checked_fields(const ActionOptions& options, const json* stored, kube::WallTime now) {
  const core::KindDeclaration& kind = *options.kind;
  const auto result_of = [&](const Fields& fields) {
    json object = stored != nullptr ? *stored : compose_primitive(kind, options.name, {});
    object.merge_patch(compose_change(fields));
    return with_spec_defaults(kind, std::move(object));
  };
  Result<Fields> fields = options.fields;
  if (kind.closes) fields = resolve_until_flag(kind, *options.command, options.fields, result_of(options.fields), now);
  if (!fields) return fields;
  const auto problem = find_spec_problem(kind, result_of(*fields), now);
  if (!problem || (stored != nullptr && find_spec_problem(kind, *stored, now) == problem)) return fields;
  return std::unexpected(Error{
      Errc::bad_config, fmt::format("nothing was written to {} {}: {}", kind.names.singular, options.name, *problem)});
}

/// Only a kind that `closes` is checked before the write. Other kinds get a warning after it. That would be too late
/// here, because a typo could close a primitive that is in use, or end an emergency stop.
Result<Fields> fields_to_write(const Session& session, const json* stored) {
  if (!session.options.kind->closes) return session.options.fields;
  return checked_fields(session.options, stored, session.client->server_now());
}

/// The deletion has succeeded, so nothing here fails the command.
void warn_of_waiters(Session& session, const json& object, kube::MonoTime until) {
  constexpr auto list_timeout = std::chrono::seconds{3};
  const core::KindDeclaration& kind = *session.options.kind;
  if (session.global.quiet) return;
  std::optional<std::vector<json>> claims;
  if (kind.mode == core::Mode::granted) {
    // If the primitive may have claims in other namespaces, list all namespaces.
    const std::string ns = core::may_be_held_elsewhere(object) ? std::string{} : session.primitive().ns;
    const auto selector = fmt::format("spec.{}={},status.phase!=Granted", kind.primitive_field, session.options.name);
    auto listed = session.list(kind.claim_resource(), ns, selector,
                               std::min<kube::MonoTime>(until, kube::mono_now() + list_timeout));
    if (listed) {
      claims = std::move(*listed);
    } else {
      session.console.detail(listed.error().detail);
    }
  }
  if (const auto warning = find_deletion_warning(kind, object, std::move(claims))) session.console.warning(*warning);
}

ExitCode reset_values(Session& session, const ValueReset& reset) {
  const kube::Resource resource = session.options.kind->primitive_resource();
  const kube::NamespacedName name = session.primitive();
  const auto refuse = [&session](ExitCode code, const std::string& why) {
    session.console.error(fmt::format("cannot reset {}: {}", subject_of_primitive(session), why));
    return code;
  };
  const auto succeed = [&session](const json& object) {
    print_edit(session, object, with_fields("reset " + subject_of_primitive(session), session.options.fields));
    if (const auto problem = find_readiness_problem(object))
      session.console.note(
          fmt::format("the reset takes effect when {} is ready again: {}", subject_of_primitive(session), *problem));
    return ExitCode::done;
  };
  if (const auto problem = reset.find_count_problem()) return refuse(ExitCode::usage, *problem);
  RetryDelay delay(std::chrono::milliseconds{10}, std::chrono::milliseconds{500}, std::random_device{}());
  std::string since;  // the timestamp in the last patch; empty: none was sent yet
  for (;; std::this_thread::sleep_for(delay.next())) {
    const kube::MonoTime until = kube::mono_now() + Session::default_timeout;
    const auto object = session.send(kube::get(resource, name), "get " + resource_of_primitive(session), until);
    if (!object) return report(session.console, object.error());
    // The previous patch may be stored: if its response was lost, its retry has met a conflict.
    if (!since.empty() && reset.is_stored(*object, since)) return succeed(*object);
    const kube::WallTime now = session.client->exact_now().server;
    const auto refusal = reset.find_refusal(*object, now);
    if (!refusal) return refuse(ExitCode::failed, refusal.error().detail);
    if (refusal->has_value()) return refuse(ExitCode::refused, **refusal);
    // The list has room again when the operator has applied the earlier resets.
    if (const auto full = reset.find_capacity_problem(*object)) {
      if (kube::mono_now() < session.deadline(Session::default_timeout)) continue;
      return refuse(ExitCode::unreachable,
                    fmt::format("{}. Check that the operator runs (`kondctl status {} {} -n {}`), and try again", *full,
                                session.options.kind->display_name(), name.name, name.ns));
    }
    since = reset.since(*object, now);
    const auto changed = session.send(kube::strict(kube::merge_patch(resource, name, reset.patch(*object, since))),
                                      "patch " + resource_of_primitive(session), until);
    if (changed) return succeed(*changed);
    if (changed.error().code != Errc::conflict || kube::mono_now() >= session.deadline(Session::claim_update_timeout))
      return report(session.console, changed.error());
  }
}

}  // namespace

ExitCode print_manifest(const ActionOptions& options, const GlobalOptions& global, Console& console) {
  const kube::WallTime now = kube::wall_now();
  const auto fields = checked_fields(options, /*stored=*/nullptr, now);
  if (!fields) return report(console, fields.error());
  json object = compose_primitive(*options.kind, options.name, *fields);
  // As with kubectl, the manifest has a namespace only if the user has named one.
  const kube::NamespacedName name{options.name_ns.value_or(global.ns), options.name};
  if (!name.ns.empty()) object["metadata"]["namespace"] = name.ns;
  const json as_stored = with_spec_defaults(*options.kind, object);
  if (const auto refusal = find_spec_warning(*options.kind, as_stored, now))
    return report(console, Error{Errc::bad_config, *refusal});
  const std::string created = fmt::format("created {} {}", options.kind->names.singular, kube::to_string(name));
  console.print(result_of_edit(options, global.output, object, with_fields(created, *fields)));
  if (!global.quiet) print_remarks(options, console, as_stored, now);
  return ExitCode::done;
}

ExitCode create(Session& session) {
  const ActionOptions& options = session.options;
  const auto fields = fields_to_write(session, /*stored=*/nullptr);
  if (!fields) return report(session.console, fields.error());
  const json object = compose_primitive(*options.kind, options.name, *fields);
  auto request = kube::strict(kube::create(options.kind->primitive_resource(), session.primitive().ns, object));
  if (options.dry_run == DryRun::server) request.target += "&dryRun=All";
  const auto created =
      session.send(request, "create " + resource_of_primitive(session), session.deadline(Session::default_timeout));
  if (!created) {
    Error error = created.error();
    if (error.code == Errc::already_exists) error.detail += how_to_change(*options.kind);
    return report(session.console, error);
  }
  print_edit(session, *created, with_fields("created " + subject_of_primitive(session), *fields));
  print_remarks(session, *created);
  return ExitCode::done;
}

ExitCode set(Session& session) {
  const ActionOptions& options = session.options;
  const auto patch = [&](const json& change, const char* query) {
    auto request = kube::strict(kube::merge_patch(options.kind->primitive_resource(), session.primitive(), change));
    request.target += query;
    return session.send(request, "patch " + resource_of_primitive(session), session.deadline(Session::default_timeout));
  };
  const auto implied = implied_objects(*options.command, options.fields);
  // An empty patch reads the primitive without the permission to get it.
  Result<json> before = json::object();
  if (!implied.empty() || options.kind->closes) before = patch(json::object(), "&dryRun=All");
  if (!before) return report(session.console, before.error());
  const auto fields = fields_to_write(session, &*before);
  if (!fields) return report(session.console, fields.error());
  const auto changed = patch(compose_change(*fields), "");
  if (!changed) {
    // A flag is missing only if the object does not have that field yet, and only the API server knows that.
    const auto missing = find_missing_flag(*options.kind, *options.command, options.fields);
    if (!missing || !kube::lacks_required_field(changed.error(), missing->path))
      return report(session.console, changed.error());
    session.console.error(
        fmt::format("{}, because {} has no {}", missing->sentence, subject_of_primitive(session), missing->path));
    return ExitCode::usage;
  }
  print_edit(session, *changed, with_fields("set " + subject_of_primitive(session), *fields));
  for (const ImpliedObject& implied_object : implied)
    if (const auto warning = find_implied_object_warning(*options.kind, implied_object, *before, *changed))
      session.console.warning(*warning);
  print_remarks(session, *changed);
  if (const auto no_effect = find_no_effect_warning(*options.kind, subject_of_primitive(session), *changed))
    session.console.note(*no_effect);
  return ExitCode::done;
}

ExitCode reset(Session& session) {
  const core::KindDeclaration& kind = *session.options.kind;
  const ValueReset value_reset(kind, *session.options.command, session.options.fields);
  if (!value_reset.empty()) return reset_values(session, value_reset);
  const kube::NamespacedName name = session.primitive();
  const kube::MonoTime until = session.deadline(Session::default_timeout);
  // The response also gives the server's time, which is compared with the timestamps of other objects.
  const auto object =
      session.send(kube::get(kind.primitive_resource(), name), "get " + resource_of_primitive(session), until);
  if (!object) return report(session.console, object.error());
  const json change = {{"spec", {{kind.since_field, kube::to_rfc3339_micro(session.client->exact_now().server)}}}};
  const auto changed = session.send(kube::strict(kube::merge_patch(kind.primitive_resource(), name, change)),
                                    "patch " + resource_of_primitive(session), until);
  if (!changed) return report(session.console, changed.error());
  print_edit(session, *changed, "reset " + subject_of_primitive(session));
  return ExitCode::done;
}

// The primitive is read first, because the output and the warning about waiters need the object.
ExitCode remove(Session& session) {
  const core::KindDeclaration& kind = *session.options.kind;
  const kube::NamespacedName name = session.primitive();
  const kube::MonoTime until = session.deadline(Session::default_timeout);
  while (true) {
    const auto object =
        session.send(kube::get(kind.primitive_resource(), name), "get " + resource_of_primitive(session), until);
    if (!object && object.error().code == Errc::not_found && session.options.ignore_not_found) {
      if (const auto note = kind_as_namespace(session.options); !note.empty()) session.console.note(note);
      return ExitCode::done;
    }
    if (!object) return report(session.console, object.error());
    const kube::Preconditions same_uid{kube::text_at(*object, "metadata.uid"), {}};
    const auto deleted = session.send(kube::delete_object(kind.primitive_resource(), name, same_uid),
                                      "delete " + resource_of_primitive(session), until);
    // Another object of this name was created in between. The user's command means that one too.
    if (!deleted && deleted.error().code == Errc::conflict && kube::mono_now() < until) continue;
    // NotFound is a success: the response to an earlier attempt was lost, or another client deleted the object.
    if (!deleted && deleted.error().code != Errc::not_found) return report(session.console, deleted.error());
    const bool is_terminating = deleted && !kube::text_at(*deleted, "metadata.deletionTimestamp").empty();
    if (is_terminating) {
      print_edit(session, *deleted,
                 fmt::format("deleting {}: it stays until its finalizers are done ({})", subject_of_primitive(session),
                             finalizers_of(*deleted)));
    } else {
      print_edit(session, *object, "deleted " + subject_of_primitive(session));
    }
    warn_of_waiters(session, *object, until);
    return ExitCode::done;
  }
}

}  // namespace konductor::kondctl
