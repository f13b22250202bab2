#include "world.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/json_path.hpp"
#include "tests/unit/plugins/vtable.hpp"

#include <konductor/claim.hpp>
#include <konductor/text.hpp>

#include <gtest/gtest.h>

namespace konductor::gate_test {
namespace {

using nlohmann::json;
using plugin::str;
using plugin::view;

/// A need that outlives the call.
struct Need {
  std::string id;
  std::string object;  // as World::objects is keyed
  std::string name;
  std::string kind;
  std::vector<std::string> fields;
  bool operator==(const Need&) const = default;
};

struct Type {
  std::string_view names;  // the first one is its kind
  std::string_view group;
  bool has_status = true;
};

/// The type that a host finds for the `kind` of a need.
Type type_of(const std::string& typed) {
  constexpr Type types[] = {{"Pod", ""},
                            {"Node", ""},
                            {"Namespace", ""},
                            {"Service", ""},
                            {"PersistentVolumeClaim pvc", ""},
                            {"ReplicationController", ""},
                            {"ConfigMap", "", false},
                            {"Secret", "", false},
                            {"Deployment", "apps"},
                            {"StatefulSet sts", "apps"},
                            {"DaemonSet", "apps"},
                            {"ReplicaSet", "apps"},
                            {"Job jobs.v1.batch", "batch"},
                            {"CronJob", "batch"},
                            {"CustomResourceDefinition crd", "apiextensions.k8s.io"},
                            {"Gateway", "gateway.networking.k8s.io"},
                            {"Gate", "sync.konductor.io"},
                            {"Note", "example.com", false},
                            {"Widget", "example.com"}};
  for (Type type : types) {
    if (plugin::one_of(type.names, typed).empty()) continue;
    return {plugin::take_until(' ', type.names), type.group, type.has_status};
  }
  std::string_view group = typed;
  const std::string_view kind = plugin::take_until('.', group);
  return group.empty() ? Type{"", "", false} : Type{kind, group};
}

json projected(const Object& object, const Need& need) {
  if (!object.is_whole) return object.fields;
  json shown = json::object();
  for (const std::string& field : need.fields) {
    if (field.starts_with('{')) {
      shown[field] = json::parse(kube::JsonPath::parse(field).value().find_all(object.fields).json);
    } else if (const json* value = kube::find_path(object.fields, field)) {
      shown[field] = *value;
    }
  }
  return shown;
}

struct Recorder {
  Shown shown;
  std::vector<Need> needs;
};

Recorder& self(void* context) {
  return *static_cast<Recorder*>(context);
}

void on_need(void* context, const konductor_need* need) noexcept {
  const std::string type(view(need->plural.size == 0 ? need->kind : need->plural));
  const std::string name(view(need->object_name));
  const std::string ns(view(need->namespace_name));
  EXPECT_LE(need->field_count, 64U) << "a host refuses this need";
  std::vector<std::string> fields;
  for (std::size_t i = 0; i < need->field_count; ++i) fields.emplace_back(view(need->fields[i]));
  self(context).needs.push_back({std::string(view(need->id)),
                                 type + "/" + (ns.empty() ? "" : ns + "/") + name +
                                     std::string(view(need->label_selector)) + std::string(view(need->owner)),
                                 name, std::string(view(need->kind)), fields});
}

konductor_sink recording(Recorder& recorder) {
  konductor_sink sink{};
  sink.struct_size = sizeof(sink);
  sink.context = &recorder;
  sink.verdict = [](void*, std::size_t, const konductor_verdict*) noexcept { ADD_FAILURE() << "a Gate has no claims"; };
  sink.state = [](void* context, konductor_str text) noexcept { self(context).shown.state = view(text); };
  sink.status = [](void* context, konductor_str text) noexcept {
    self(context).shown.status = json::parse(view(text));
  };
  sink.condition = [](void* context, konductor_str type, konductor_condition_status status, konductor_str reason,
                      konductor_str message) noexcept {
    self(context).shown.conditions[std::string(view(type))] = {
        {"status", status == KONDUCTOR_TRUE}, {"reason", view(reason)}, {"message", view(message)}};
  };
  sink.need = on_need;
  sink.look_again_at = [](void* context, std::int64_t time) noexcept { self(context).shown.look_again_at = time; };
  sink.event = [](void* context, konductor_event_type, konductor_str reason, konductor_str) noexcept {
    self(context).shown.events.emplace_back(view(reason));
  };
  return sink;
}

/// One call, with the answers to what was asked for before.
Recorder call(const World& world, const std::vector<Need>& asked) {
  struct Answer {
    std::string name;
    std::string json;
  };
  std::vector<Answer> texts;
  std::vector<konductor_observed> answers;
  const std::vector<Object> none = {answer(KONDUCTOR_ABSENT)};
  for (const Need& need : asked) {
    const auto found = world.objects.find(need.object);
    for (const Object& object : found == world.objects.end() ? none : found->second) {
      texts.push_back({object.name.empty() ? need.name : object.name, projected(object, need).dump()});
      const Type type = type_of(need.kind);
      const bool has_status = object.is_whole && !object.fields.value("status", json::object()).empty();
      answers.push_back({sizeof(konductor_observed),
                         object.state,
                         str(need.id),
                         {},
                         str(object.uid),
                         {},
                         str(object.message),
                         str(type.group),
                         str(type.names),
                         type.has_status ? 1 : 0,
                         has_status ? 1 : 0,
                         KONDUCTOR_NOT_ASKED,
                         0,
                         {},
                         {},
                         {},
                         0});
    }
  }
  std::vector<const konductor_observed*> pointers;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    answers[i].object_name = str(texts[i].name);
    answers[i].json = str(texts[i].json);
    pointers.push_back(&answers[i]);
  }
  const std::string spec = world.spec.dump();
  konductor_input input{};
  input.struct_size = sizeof(input);
  input.name = str(world.name);
  input.namespace_name = str(world.ns);
  input.generation = world.generation;
  input.spec = str(spec);
  input.state = str(world.state);
  input.now = world.now;
  input.created = world.created;
  input.observed = pointers.data();
  input.observed_count = pointers.size();
  Recorder recorder;
  const konductor_sink sink = recording(recorder);
  recorder.shown.returned = kind().decide(&input, &sink);
  return recorder;
}

}  // namespace

Object whole(const json& object, konductor_observed_state state) {
  const std::string& name = kube::text_at(object, "metadata.name");
  const std::string& uid = kube::text_at(object, "metadata.uid");
  return {.fields = object,
          .uid = !uid.empty()    ? uid
                 : !name.empty() ? name
                                 : "uid-1",
          .name = name,
          .state = state,
          .is_whole = true};
}

World waiting_for(const json& condition, const json& more_spec) {
  World world{.spec = more_spec};
  world.spec["conditions"].push_back(condition.is_string() ? json{{"for", condition}} : condition);
  return world;
}

const konductor_kind& kind() {
  return *plugin_test::load(GATE_SO).kinds[0];
}

Shown decide(World& world) {
  Recorder last = call(world, {});
  for (int round = 0; round < 5; ++round) {
    Recorder next = call(world, last.needs);
    const bool same = next.needs == last.needs;
    last = std::move(next);
    if (same) break;
    EXPECT_LT(round, 4) << "it never stops asking for something new";
  }
  if (last.shown.state) world.state = *last.shown.state;
  for (const Need& need : last.needs) last.shown.needs.push_back(need.object);
  return last.shown;
}

}  // namespace konductor::gate_test
