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

using Also = Completion::Also;

constexpr kube::Duration for_a_tab = std::chrono::seconds{2};
constexpr std::size_t longest_help = 100;

const kube::Resource namespaces{"", "v1", "namespaces"};

// The shell inserts the name into the command line as it is. Objects of the API have no other characters in their
// names.
bool is_harmless(const std::string& name) {
  return std::ranges::all_of(
      name, [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '.'; });
}

/// Objects whose names can be at the cursor.
struct Offer {
  kube::Resource resource;
  std::string before = {};  // goes before each name: "job/"
};

/// A type that `why` takes.
struct ObjectType {
  std::vector<std::string> words;  // the usual one is first
  kube::Resource resource;
  bool is_common = false;  // it is offered before a letter is typed
  bool can_be_tried = false;
};

/// Pods come last: there may be too many to list in time.
std::vector<ObjectType> object_types(const CommandDescription& commands) {
  std::vector<ObjectType> types;
  for (const jobs::WorkloadType& type : jobs::built_in_types())
    types.push_back({{type.singular, type.resource.plural}, type.resource, type.is_batch_job()});
  for (const CommandDescription& command : commands.commands) {
    if (command.kind == nullptr) continue;
    const core::KindDeclaration& kind = *command.kind;
    types.push_back({{kind.display_name(), kind.names.plural, kind.names.short_name, kind.full_name()},
                     kind.primitive_resource(),
                     true,
                     command_to_try(kind) != nullptr});
    if (!kind.claim.plural.empty())
      types.push_back({{kind.claim.singular, kind.claim.plural, kind.claim.short_name}, kind.claim_resource()});
  }
  for (const std::string word : {"deployment", "statefulset", "daemonset"})
    types.push_back({{word}, {"apps", "v1", word + "s"}});
  types.push_back({{"cronjob"}, {"batch", "v1", "cronjobs"}});
  types.push_back({{pod_type}, {"", "v1", "pods"}, true});
  return types;
}

std::vector<Offer> offers_for(const Completion& completion, const CommandDescription& commands) {
  if (completion.also == Also::namespaces) return {{namespaces}};
  if (completion.also == Also::service_accounts) return {{kube::Resource{"", "v1", "serviceaccounts"}}};
  const bool is_tried = completion.also == Also::objects_to_try;
  if (completion.also != Also::objects && !is_tried) {
    if (completion.kind == nullptr) return {};
    return {
        {completion.also == Also::claims ? completion.kind->claim_resource() : completion.kind->primitive_resource()}};
  }
  const std::string typed = builtin_type(completion.type).value_or(completion.type);
  std::vector<Offer> offers;
  for (const ObjectType& type : object_types(commands)) {
    if (is_tried && !type.can_be_tried) continue;
    if (!typed.empty() && std::ranges::count(type.words, typed) > 0) return {{type.resource}};
    if (typed.empty() &&
        (completion.prefix.empty() ? type.is_common : type.words.front().starts_with(completion.prefix)))
      offers.push_back({type.resource, type.words.front() + "/"});
  }
  return offers;
}

std::vector<std::string> names_of(const std::vector<Offer>& offers, Session& session) {
  const kube::MonoTime until = session.limit(for_a_tab);
  std::vector<std::string> names;
  for (const auto& [resource, before] : offers) {
    if (resource.plural.empty()) continue;
    const auto objects = session.list(resource, resource == namespaces ? "" : session.ns(), {}, until);
    if (!objects) continue;
    for (const nlohmann::json& object : *objects) {
      const std::string& name = kube::text_at(object, "metadata.name");
      if (is_harmless(name)) names.push_back(before + name);
    }
  }
  return names;
}

std::string completion_line(const std::string& text, const std::string& help) {
  return text + (help.empty() ? "" : "\t" + kube::one_line(help, longest_help)) + "\n";
}

void offer_names(const Completion& completion, const std::vector<Offer>& offers, Console& console,
                 kube::MonoTime started) {
  Console silent([](const Note&) {}, completion.global);
  const auto session = Session::open(completion.global, no_action, silent, started, Session::Asks::nothing);
  if (!session) return;
  for (const std::string& name : names_of(offers, **session)) {
    if (name.starts_with(completion.prefix)) console.print(completion_line(completion.before + name, {}));
  }
}

}  // namespace

ExitCode offer(const CommandDescription& commands, std::span<const std::string> words, Console& console,
               kube::MonoTime started, Asker asker) {
  const Completion completion = complete(commands, words);
  const bool files = completion.also == Also::files;
  if (files && asker == Asker::script) console.print(":files\n");
  for (const Completion::Word& word : completion.words) console.print(completion_line(word.text, word.help));
  if (!files && completion.also != Also::nothing)
    offer_names(completion, offers_for(completion, commands), console, started);
  if (asker == Asker::kubectl) console.print(files ? kubectl_and_files : kubectl_no_files);
  return ExitCode::done;
}

}  // namespace konductor::kondctl
