#pragma once

#include <konductor/detail/test_values.hpp>
#include <konductor/plugin.h>

/// Part of konductor/testing.hpp: the facts that a test looks at. abi/facts.h explains each.
namespace konductor::plugin::testing {

struct Blocked {
  Names behind;
  std::int64_t until = 0;
};

struct Dependency {
  konductor_progress progress = KONDUCTOR_NOT_JUDGED;
  std::string group;
  std::string type;
  std::string namespace_name;
  std::string object_name;
  std::string label_selector;
  std::string owner;
  std::string title;
  std::string message;
  bool needs_no_run = false;
};

/// The output of one call of describe.
struct Description {
  bool is_understood = false;  // describe returned 0
  std::optional<std::int64_t> limit;
  std::optional<std::int64_t> used;
  std::string summary;
  konductor_availability availability = KONDUCTOR_NOT_STATED;
  std::string message;
  std::string since;
  std::map<std::string, Blocked> blocked;  // by the name of the waiting claim
  std::vector<Dependency> dependencies;
  std::optional<std::int64_t> changes_at;
  std::vector<std::string> remarks;
};

namespace detail {

inline const konductor_facts& facts_of(const konductor_kind& kind) {
  for (std::size_t i = 0; i < kind.extension_count; ++i) {
    const konductor_extension& extension = kind.extensions[i];
    if (view(extension.name) == KONDUCTOR_FACTS) return *static_cast<const konductor_facts*>(extension.data);
  }
  throw std::out_of_range("the kind states no facts: add them to its extensions()");
}

/// Applies a merge patch (RFC 7386), as the API server does with a status.
inline std::string merged(std::string_view stored, std::string_view patch) {
  if (!JsonObject::parse(patch)) return std::string(patch);
  const JsonObject before = JsonObject::parse(stored).value_or(JsonObject());
  std::map<std::string, std::string> members;
  for (const std::string& name : before.names()) members[name] = before.raw(name);
  plugin::detail::JsonScanner scanner(patch);  // a JsonObject does not tell null from absent
  scanner.space();
  scanner.object(plugin::detail::deepest_json, [&members](const std::string& name, std::string_view value) {
    members[name] = merged(members[name], value);
  });
  JsonWriter after;
  for (const auto& [name, value] : members) {
    if (value != "null") after.json(name, value);
  }
  return after.text();
}

/// Writes the calls of a sink for facts into a Description.
struct FactsRecorder {
  std::vector<const TestClaim*> claims;  // as in the input
  std::int64_t now = 0;
  Description description;

  static Description& of(void* context) { return static_cast<FactsRecorder*>(context)->description; }

  konductor_facts_sink sink() {
    konductor_facts_sink made{};
    made.struct_size = sizeof(made);
    made.context = this;
    made.usage = [](void* self, std::int64_t limit, std::int64_t used, konductor_str summary) noexcept {
      of(self).limit = limit;
      of(self).used = used;
      of(self).summary = text(summary);
    };
    made.availability = [](void* self, konductor_availability answer, konductor_str message,
                           konductor_str since) noexcept {
      of(self).availability = answer;
      of(self).message = text(message);
      of(self).since = text(since);
    };
    made.blocked = [](void* self, std::size_t index, const std::size_t* behind, std::size_t count,
                      std::int64_t until) noexcept {
      const auto& all = static_cast<FactsRecorder*>(self)->claims;
      Blocked& blocked = of(self).blocked[name_at(all, index)];
      for (std::size_t i = 0; i < count; ++i) blocked.behind.push_back(name_at(all, behind[i]));
      blocked.until = until;
    };
    made.dependency = [](void* self, const konductor_dependency* given) noexcept {
      of(self).dependencies.push_back({given->progress, text(given->group), text(given->type),
                                       text(given->namespace_name), text(given->object_name),
                                       text(given->label_selector), text(given->owner), text(given->title),
                                       text(given->message), given->needs_no_run != 0});
    };
    made.changes_at = [](void* self, std::int64_t time) noexcept {
      if (time > static_cast<FactsRecorder*>(self)->now)
        of(self).changes_at = std::min(time, of(self).changes_at.value_or(time));
    };
    made.remark = [](void* self, konductor_str remark) noexcept { of(self).remarks.push_back(text(remark)); };
    return made;
  }
};

}  // namespace detail
}  // namespace konductor::plugin::testing
