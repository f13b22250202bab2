#pragma once

#include "core/model/kind.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"

namespace konductor::kondctl::test {

/// A kind that no plugin declares: what kondctl can do for it, it can do for any.
inline core::KindDeclaration widget_kind() {
  using core::Action;
  using core::ValueType;
  core::KindDeclaration kind;
  kind.plugin_name = "widget";
  kind.plugin_version = "1.2.3";
  kind.description = "Widgets, by tickets";
  kind.names = {"Widget", "widgets", "widget", "wg"};
  kind.claim = {"Ticket", "tickets", "ticket", "tk"};
  kind.primitive_field = "widget";
  kind.units_field = "size";
  const core::FlagDeclaration size{"size", "N", "how much", "spec.size", ValueType::integer, false, 1, 2147483647};
  const core::FlagDeclaration grace{"grace", "DURATION", "how long", "spec.grace", ValueType::duration,
                                    false,   1'000'000,  60'000'000};
  const core::FlagDeclaration mode{"mode", "MODE", "how", "spec.mode", ValueType::string};
  const core::FlagDeclaration loud{"loud", "", "say it", "spec.loud", ValueType::boolean};
  kind.commands = {
      {Action::acquire, "take", "Take some", {size, grace, mode, loud}, {{"spec.origin", "\"shop\""}}},
      {Action::run, "run", "Hold while a command runs", {size}, {}},
      {Action::report, "ponder", "Think of what would be", {}, {}},
      {Action::release, "giveback", "Give it back", {}, {}},
      {Action::show, "look", "Look at one", {}, {}},
      {Action::list, "list", "List them", {}, {}},
  };
  kind.columns = {{core::ResourceRole::primitive, 0, "SIZE", "integer", ".spec.size", ""},
                  {core::ResourceRole::primitive, 1, "NOTE", "string", ".metadata.annotations.example\\.com/note", ""},
                  {core::ResourceRole::claim, 0, "WIDGET", "string", ".spec.widget", ""}};
  return kind;
}

/// One whose claims are only counted: a party begins when enough guests came, or is called off; weekly ones in
/// evenings.
inline core::KindDeclaration party_kind() {
  using core::Action;
  using core::ValueType;
  core::KindDeclaration kind;
  kind.plugin_name = "party";
  kind.plugin_version = "1.0.0";
  kind.mode = core::Mode::counted;
  kind.claim_owner = core::ClaimOwner::primitive;
  kind.description = "Parties, and their guests";
  kind.names = {"Party", "parties", "party", "pt"};
  kind.claim = {"Guest", "guests", "guest", "gs"};
  kind.primitive_field = "party";
  kind.participant_field = "seat";
  kind.claim_spec_schema = R"({"properties": {"seat": {"type": "string", "maxLength": 63}}})";
  kind.wait = {"Begun", "CalledOff", "weekly", "evening", "lastEvening"};
  const core::FlagDeclaration seat{"seat", "TEXT", "who comes", "spec.seat", ValueType::string};
  const core::FlagDeclaration evening{"evening", "N", "which evening", "spec.evening", ValueType::integer,
                                      false,     1,   2147483647};
  kind.commands = {{Action::join, "come", "Come to a party", {seat, evening}, {}},
                   {Action::wait_for_phase, "attend", "Wait until a party begins", {evening}, {}},
                   {Action::show, "look", "Look at one", {}, {}},
                   {Action::list, "list", "List them", {}, {}}};
  kind.columns = {{core::ResourceRole::primitive, 0, "PHASE", "string", ".status.phase", ""}};
  return kind;
}

/// One without claims: a mobile hangs straight while all of its threads hold, and falls when one breaks.
inline core::KindDeclaration mobile_kind() {
  using core::Action;
  core::KindDeclaration kind;
  kind.plugin_name = "mobile";
  kind.plugin_version = "1.0.0";
  kind.mode = core::Mode::observed;
  kind.description = "Mobiles, by their threads";
  kind.names = {"Mobile", "mobiles", "mobile", "mb"};
  kind.spec_schema = R"({"properties": {"wind": {"type": "string", "enum": ["Calm", "Storm"]}}})";
  kind.status_schema = R"({"properties": {
    "phase": {"type": "string"},
    "threads": {"type": "array", "items": {"type": "object", "properties": {
      "thread": {"type": "string"}, "holds": {"type": "boolean"}, "since": {"type": "string"},
      "knots": {"type": "array", "items": {"type": "string"}}, "load": {"type": "integer"}, "at": {"type": "string"}}}},
    "names": {"type": "array", "items": {"type": "string"}}}})";
  kind.wait = {"Straight", "Fallen", "", "", ""};
  const core::FlagDeclaration thread{
      "thread", "NAME", "what it hangs by", "spec.threads[].name", core::ValueType::string, true};
  const core::FlagDeclaration wind{"wind", "WIND", "what it stands", "spec.wind", core::ValueType::string};
  kind.commands = {{Action::evaluate, "admire", "Wait until a mobile hangs straight", {thread, wind}, {}}};
  return kind;
}

}  // namespace konductor::kondctl::test
