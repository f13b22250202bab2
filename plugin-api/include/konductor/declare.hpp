#pragma once

#include <konductor/commands.hpp>
#include <konductor/decide.hpp>
#include <konductor/plugin.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

/// Builds a plugin's declarations. Everything is constexpr, so that no code runs when the library is loaded. The
/// strings and lists that a declaration points to must have static storage.
namespace konductor::plugin {

constexpr konductor_names names(std::string_view kind, std::string_view plural, std::string_view singular,
                                std::string_view short_name = {}) noexcept {
  return {str(kind), str(plural), str(singular), str(short_name)};
}

/// `path` is dotted, from the root of the claim: "spec.mode".
constexpr konductor_field field(std::string_view path, konductor_value_type type) noexcept {
  return {str(path), type, 0};
}

/// A CEL rule at the root of the object.
constexpr konductor_rule rule(konductor_place place, std::string_view expression, std::string_view message) noexcept {
  return {place, 0, str(expression), str(message)};
}

constexpr konductor_column column(konductor_place place, std::string_view name, std::string_view type,
                                  std::string_view json_path, std::string_view description,
                                  std::int32_t priority = 0) noexcept {
  return {place, priority, str(name), str(type), str(json_path), str(description)};
}

/// `group` is empty for the core group.
constexpr konductor_observes observes(std::string_view group, std::string_view plural) noexcept {
  return {str(group), str(plural)};
}

/// A wait ends when the primitive reaches one of these phases.
constexpr konductor_wait wait_for(std::string_view open_phase, std::string_view failed_phase = {}) noexcept {
  return {sizeof(konductor_wait), 0, str(open_phase), str(failed_phase), {}, {}, {}};
}

/// Adds rounds to a wait. `rounds_field` is in the primitive's spec, `round_field` in a claim's spec, and
/// `served_round_field` in the primitive's status.
constexpr konductor_wait in_rounds(konductor_wait wait, std::string_view rounds_field, std::string_view round_field,
                                   std::string_view served_round_field) noexcept {
  wait.rounds_field = str(rounds_field);
  wait.round_field = str(round_field);
  wait.served_round_field = str(served_round_field);
  return wait;
}

/// A Job's annotation `word` lists items. Each becomes `item_field` of an element of the spec's `list_field`.
constexpr konductor_for_job for_job(std::string_view word, std::string_view list_field, std::string_view item_field,
                                    std::string_view job_field) noexcept {
  return {sizeof(konductor_for_job), 0, str(word), str(list_field), str(item_field), str(job_field)};
}

/// Builds a konductor_kind, member by member, as a constant:
///     constexpr konductor_kind door = Kind(KONDUCTOR_MODE_GRANTED).primitive(...).claim(...) ...
///     .decided_by<decide>();
class Kind {
 public:
  constexpr explicit Kind(konductor_mode mode) noexcept {
    kind_.struct_size = sizeof(konductor_kind);
    kind_.mode = mode;
    kind_.claim_lifetime = KONDUCTOR_WITH_POD;
  }
  constexpr Kind& primitive(konductor_names names, std::string_view description) noexcept {
    kind_.names = names;
    kind_.description = str(description);
    return *this;
  }
  constexpr Kind& claim(konductor_names names, std::string_view description) noexcept {
    kind_.claim = names;
    kind_.claim_description = str(description);
    return *this;
  }
  /// The field of a claim's spec that names its primitive.
  constexpr Kind& primitive_field(std::string_view name) noexcept { return set(kind_.primitive_field, name); }
  /// The field of a claim's spec with its units. The host adds it to the claim's schema: at least 1, default 1.
  constexpr Kind& units_field(std::string_view name) noexcept { return set(kind_.units_field, name); }
  constexpr Kind& claims_live(konductor_lifetime lifetime) noexcept {
    kind_.claim_lifetime = lifetime;
    return *this;
  }

  /// JSON: {"properties": {...}, "required": [...]} of the kind's own fields.
  constexpr Kind& spec(std::string_view schema) noexcept { return set(kind_.spec_schema, schema); }
  constexpr Kind& status(std::string_view schema) noexcept { return set(kind_.status_schema, schema); }
  constexpr Kind& claim_spec(std::string_view schema) noexcept { return set(kind_.claim_spec_schema, schema); }
  constexpr Kind& claim_status(std::string_view schema) noexcept { return set(kind_.claim_status_schema, schema); }

  template <std::size_t Count>
  constexpr Kind& claim_fields(const konductor_field (&fields)[Count]) noexcept {
    kind_.claim_fields = fields;
    kind_.claim_field_count = Count;
    return *this;
  }
  template <std::size_t Count>
  constexpr Kind& rules(const konductor_rule (&rules)[Count]) noexcept {
    kind_.rules = rules;
    kind_.rule_count = Count;
    return *this;
  }
  template <std::size_t Count>
  constexpr Kind& columns(const konductor_column (&columns)[Count]) noexcept {
    kind_.columns = columns;
    kind_.column_count = Count;
    return *this;
  }
  /// `commands` is what pointers() gives, with static storage.
  template <std::size_t Count>
  constexpr Kind& commands(const std::array<const konductor_command*, Count>& commands) noexcept {
    kind_.commands = commands.data();
    kind_.command_count = Count;
    return *this;
  }
  /// `kubectl scale` and autoscalers set `spec_path` and read `status_path`, integers: "spec.size", "status.size".
  constexpr Kind& scale(std::string_view spec_path, std::string_view status_path) noexcept {
    set(kind_.scale_spec_path, spec_path);
    return set(kind_.scale_status_path, status_path);
  }
  /// The field of a claim's spec that names its participant.
  constexpr Kind& participant_field(std::string_view name) noexcept { return set(kind_.participant_field, name); }
  /// How a wait for a primitive ends; `wait` must have static storage.
  constexpr Kind& waits(const konductor_wait& wait) noexcept {
    kind_.wait = &wait;
    return *this;
  }
  /// The field of the primitive's spec with the time of its last reset. Since minor 3.
  constexpr Kind& since_field(std::string_view name) noexcept { return set(kind_.since_field, name); }
  /// A Job can have a primitive of its own; `how` must have static storage. Since minor 3.
  constexpr Kind& made(const konductor_for_job& how) noexcept {
    kind_.for_job = &how;
    return *this;
  }
  /// The API group of both resources: a domain that you control. Since minor 3.
  constexpr Kind& group(std::string_view name) noexcept { return set(kind_.group, name); }
  /// A string in a claim's spec; one holder can have a claim for each value. Since minor 3.
  constexpr Kind& identity_field(std::string_view name) noexcept { return set(kind_.identity_field, name); }
  /// Grants carry a value. With the word "item", holders find it in KONDUCTOR_ITEM. Since minor 3.
  constexpr Kind& gives(std::string_view word) noexcept { return set(kind_.given_word, word); }
  /// All grants are consumed, and expire unless they are used within `time` microseconds. Since minor 3.
  constexpr Kind& use_within(std::int64_t time) noexcept {
    kind_.use_within = time;
    return *this;
  }
  /// KONDUCTOR_HOLDERS_REPORT and the bits beside it, joined by |. Since minor 3.
  constexpr Kind& traits(std::uint64_t bits) noexcept {
    kind_.traits = bits;
    return *this;
  }
  /// Which claims decide gets. The default is all.
  constexpr Kind& sees(konductor_sight sight) noexcept {
    kind_.sight = sight;
    return *this;
  }
  /// The types of objects that decide asks to see. The operator's role then allows it to read them.
  template <std::size_t Count>
  constexpr Kind& observing(const konductor_observes (&types)[Count]) noexcept {
    kind_.observes = types;
    kind_.observe_count = Count;
    return *this;
  }
  /// Optional abilities, such as those of facts.hpp. Since minor 4.
  template <std::size_t Count>
  constexpr Kind& extensions(const konductor_extension (&extensions)[Count]) noexcept {
    kind_.extensions = extensions;
    kind_.extension_count = Count;
    return *this;
  }
  /// Finishes the kind. Decide is `Answer decide(const Input&, const Sink&)`.
  template <auto Decide>
  [[nodiscard]] constexpr konductor_kind decided_by() const noexcept {
    konductor_kind made = kind_;
    made.decide = guarded<Decide>;
    return made;
  }

 private:
  constexpr Kind& set(konductor_str& member, std::string_view text) noexcept {
    member = str(text);
    return *this;
  }

  konductor_kind kind_{};
};

}  // namespace konductor::plugin
