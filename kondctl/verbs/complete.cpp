#include "jobs/workloads/workload_table.hpp"
#include "kondctl/commands/check_flags.hpp"
#include "kondctl/commands/completion.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/why/graph/graph.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>

namespace konductor::kondctl {
namespace {

using Lookup = Completion::Lookup;

constexpr kube::Duration lookup_timeout = std::chrono::seconds{2};
constexpr std::size_t max_help_length = 100;

const kube::Resource namespaces{"", "v1", "namespaces"};

// The shell inserts a name unquoted, so offer only names with the characters that Kubernetes allows.
bool is_shell_safe(const std::string& name) {
  return std::ranges::all_of(
      name, [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '.'; });
}

/// A resource whose objects' names are offered.
struct NameSource {
  kube::Resource resource;
  std::string before = {};  // goes before each name: "job/"
};

/// A type of object that `why` accepts.
struct ObjectType {
  std::vector<std::string> names;  // the preferred name is first
  kube::Resource resource;
  bool is_common = false;     // it is offered before a letter is typed
  bool can_be_tried = false;  // `check --try` accepts it
};

/// Pods come last, because there may be too many to list within lookup_timeout.
std::vector<ObjectType> object_types(const CommandDescription& commands) {
  std::vector<ObjectType> types;
  for (const jobs::WorkloadType& type : jobs::built_in_types())
    types.push_back({{type.singular, type.resource.plural}, type.resource, /*is_common=*/type.is_batch_job()});
  for (const CommandDescription& command : commands.commands) {
    if (command.kind == nullptr) continue;
    const core::KindDeclaration& kind = *command.kind;
    types.push_back({{kind.display_name(), kind.names.plural, kind.names.short_name, kind.full_name()},
                     kind.primitive_resource(),
                     /*is_common=*/true,
                     /*can_be_tried=*/command_to_try(kind) != nullptr});
    if (!kind.claim.plural.empty())
      types.push_back({{kind.claim.singular, kind.claim.plural, kind.claim.short_name}, kind.claim_resource()});
  }
  for (const std::string word : {"deployment", "statefulset", "daemonset"})
    types.push_back({{word}, {"apps", "v1", word + "s"}});
  types.push_back({{"cronjob"}, {"batch", "v1", "cronjobs"}});
  types.push_back({{pod_type}, {"", "v1", "pods"}, /*is_common=*/true});
  return types;
}

/// If the user has not finished the type yet, each type that matches so far is listed.
std::vector<NameSource> sources_for(const Completion& completion, const CommandDescription& commands) {
  if (completion.lookup == Lookup::namespaces) return {{namespaces}};
  if (completion.lookup == Lookup::service_accounts) return {{kube::Resource{"", "v1", "serviceaccounts"}}};
  const bool is_tried = completion.lookup == Lookup::objects_to_try;
  if (completion.lookup != Lookup::objects && !is_tried) {
    if (completion.kind == nullptr) return {};
    if (completion.lookup == Lookup::claims) return {{completion.kind->claim_resource()}};
    return {{completion.kind->primitive_resource()}};
  }
  const std::string wanted_type = builtin_type(completion.type).value_or(completion.type);  // resolves "deploy" or "po"
  std::vector<NameSource> sources;
  for (const ObjectType& type : object_types(commands)) {
    if (is_tried && !type.can_be_tried) continue;
    if (!wanted_type.empty() && std::ranges::contains(type.names, wanted_type)) return {{type.resource}};
    const std::string& name = type.names.front();
    const bool matches_prefix = completion.prefix.empty() ? type.is_common : name.starts_with(completion.prefix);
    if (wanted_type.empty() && matches_prefix) sources.push_back({type.resource, name + "/"});
  }
  return sources;
}

std::vector<std::string> names_of(const std::vector<NameSource>& sources, Session& session) {
  const kube::MonoTime until = session.deadline(lookup_timeout);
  std::vector<std::string> names;
  for (const auto& [resource, before] : sources) {
    if (resource.plural.empty()) continue;  // the claims of a kind that has none
    const auto objects = session.list(resource, resource == namespaces ? "" : session.ns(), {}, until);
    if (!objects) continue;
    for (const nlohmann::json& object : *objects) {
      const std::string& name = kube::text_at(object, "metadata.name");
      if (is_shell_safe(name)) names.push_back(before + name);
    }
  }
  return names;
}

std::string completion_line(const std::string& text, const std::string& help) {
  return text + (help.empty() ? "" : "\t" + kube::one_line(help, max_help_length)) + "\n";
}

void print_names(const Completion& completion, const std::vector<NameSource>& sources, Console& console,
                 kube::MonoTime started) {
  Console silent([](const Note&) {}, completion.global);
  const auto session = Session::open(completion.global, no_action, silent, started, Session::Prompts::never);
  if (!session) return;
  for (const std::string& name : names_of(sources, **session))
    if (name.starts_with(completion.prefix)) console.print(completion_line(completion.before + name, {}));
}

}  // namespace

ExitCode print_completions(const CommandDescription& commands, std::span<const std::string> words, Console& console,
                           kube::MonoTime started, Completer completer) {
  const Completion completion = complete(commands, words);
  const bool files = completion.lookup == Lookup::files;
  if (files && completer == Completer::script) console.print(":files\n");
  for (const Completion::Candidate& word : completion.candidates) console.print(completion_line(word.text, word.help));
  if (!files && completion.lookup != Lookup::nothing)
    print_names(completion, sources_for(completion, commands), console, started);
  if (completer == Completer::kubectl) console.print(files ? kubectl_and_files : kubectl_no_files);
  return ExitCode::done;
}

}  // namespace konductor::kondctl
