#pragma once

#include <konductor/claim.hpp>
#include <konductor/plugin.h>

#include <cstddef>
#include <cstdint>
#include <list>
#include <string>
#include <vector>

/// Part of konductor/testing.hpp: what a kind asks to observe, and the objects that a test shows it.
namespace konductor::plugin::testing {

/// A copy of a konductor_need. abi/observe.h explains the members.
struct Need {
  std::string id;
  std::string group;
  std::string version;
  std::string plural;
  std::string kind;
  std::string namespace_name;
  std::string object_name;
  std::string label_selector;
  std::string owner;
  std::vector<std::string> fields;
  bool asks_availability = false;
  std::string value;
};

/// An answer to a need. Its members mean what those of konductor_observed do, and a test may change each.
struct TestObject {
  std::string need_id;
  konductor_observed_state state = KONDUCTOR_PRESENT;
  std::string name;  // empty: the `object_name` of the need
  std::string uid;
  std::string json;  // by the need's fields: {"status.phase": "Running"}
  std::string message;
  std::string type_group;
  std::string type_kind;
  bool type_has_status = false;
  bool has_status = false;
  konductor_availability availability = KONDUCTOR_NOT_ASKED;
  std::string availability_message;
  std::string available_since;
  std::string phases;
  std::int64_t changes_at = 0;
};

namespace detail {

inline std::string text(konductor_str from) {
  return std::string(view(from));
}

inline Need copy_of(const konductor_need& raw) {
  Need need;
  need.id = text(raw.id);
  need.group = text(raw.group);
  need.version = text(raw.version);
  need.plural = text(raw.plural);
  need.namespace_name = text(raw.namespace_name);
  need.object_name = text(raw.object_name);
  need.label_selector = text(raw.label_selector);
  for (std::size_t i = 0; i < raw.field_count; ++i) need.fields.push_back(text(raw.fields[i]));
  // A plugin that was built with older headers has a shorter struct.
  if (raw.struct_size > offsetof(konductor_need, kind)) need.kind = text(raw.kind);
  if (raw.struct_size > offsetof(konductor_need, owner)) need.owner = text(raw.owner);
  if (raw.struct_size <= offsetof(konductor_need, value)) return need;
  need.asks_availability = raw.asks_availability != 0;
  need.value = text(raw.value);
  return need;
}

/// The result points into both arguments.
inline konductor_observed shown_object(const Need& need, const TestObject& object) {
  konductor_observed raw{};
  raw.struct_size = sizeof(raw);
  raw.state = object.state;
  raw.need_id = str(need.id);
  raw.object_name = str(object.name.empty() ? need.object_name : object.name);
  raw.object_uid = str(object.uid);
  raw.json = str(object.json);
  raw.message = str(object.message);
  raw.type_group = str(object.type_group);
  raw.type_kind = str(object.type_kind);
  raw.type_has_status = object.type_has_status ? 1 : 0;
  raw.has_status = object.has_status ? 1 : 0;
  raw.availability = object.availability;
  raw.availability_message = str(object.availability_message);
  raw.available_since = str(object.available_since);
  raw.phases = str(object.phases);
  raw.changes_at = object.changes_at;
  return raw;
}

/// Returns the objects of each need. A need without objects gets one entry that is KONDUCTOR_ABSENT, as from a host.
inline std::vector<konductor_observed> answers_to(const std::vector<Need>& needs,
                                                  const std::list<TestObject>& objects) {
  std::vector<konductor_observed> answers;
  for (const Need& need : needs) {
    const std::size_t before = answers.size();
    for (const TestObject& object : objects) {
      if (object.need_id == need.id) answers.push_back(shown_object(need, object));
    }
    if (answers.size() > before) continue;
    konductor_observed& absent = answers.emplace_back();
    absent.struct_size = sizeof(absent);
    absent.state = KONDUCTOR_ABSENT;
    absent.need_id = str(need.id);
    absent.object_name = str(need.object_name);
  }
  return answers;
}

}  // namespace detail
}  // namespace konductor::plugin::testing
