#include "core/loader/declarations.hpp"

#include "tests/unit/core/lamp.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <functional>
#include <limits>
#include <ostream>
#include <string>
#include <vector>

namespace konductor::core {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using testing::Lamp;
using testing::str;

const MonoClock still = [] { return kube::MonoTime{}; };

TEST(Declarations, copies_a_valid_kind) {
  Lamp lamp;
  const auto kind = declare_kind(lamp.kind, "plugin lamps", still);
  ASSERT_TRUE(kind) << kind.error().detail;
  EXPECT_EQ(kind->mode, core::Mode::granted);
  EXPECT_EQ(kind->names.plural, "lamps");
  EXPECT_EQ(kind->claim.singular, "switch");
  EXPECT_EQ(kind->units_field, "bulbs");
  ASSERT_EQ(kind->claim_fields.size(), 2U);
  EXPECT_EQ(kind->claim_fields[1].type, core::ValueType::integer);
  ASSERT_EQ(kind->commands.size(), 1U);
  EXPECT_EQ(kind->commands[0].action, core::Action::acquire);
  EXPECT_EQ(kind->commands[0].flags[0].maximum, 60);
  EXPECT_EQ(kind->commands[0].fixed[0].json, "\"red\"");
  EXPECT_TRUE(kind->decide(core::Observation{}));
}

TEST(Declarations, leaves_out_commands_whose_action_it_lacks_of_a_plugin_that_needs_no_minor) {
  for (const int action : std::vector<int>{99, KONDUCTOR_REPORT, 0, -1, KONDUCTOR_HAND_OVER, KONDUCTOR_STEP_DOWN}) {
    Lamp lamp;
    lamp.command.action = action;
    const auto kind = declare_kind(lamp.kind, "plugin lamps", still);
    ASSERT_TRUE(kind) << kind.error().detail;
    EXPECT_TRUE(kind->commands.empty());
    EXPECT_THAT(kind->dropped_verbs, ElementsAre("light"));
  }
}

TEST(Declarations, are_refused_with_an_action_that_is_lacking_where_the_plugin_needs_a_minor) {
  Lamp lamp;
  lamp.command.action = KONDUCTOR_HAND_OVER;
  const auto kind = declare_kind(lamp.kind, "plugin lamps", still, 1);
  ASSERT_TRUE(kind) << kind.error().detail;
  EXPECT_EQ(kind->commands.at(0).action, core::Action::hand_over);
  lamp.command.action = KONDUCTOR_EVALUATE;
  EXPECT_THAT(declare_kind(lamp.kind, "plugin lamps", still, 1).error().detail,
              HasSubstr("its action is for kinds without claims"));
  for (const int action : std::vector<int>{99, KONDUCTOR_REPORT}) {
    lamp.command.action = action;
    EXPECT_THAT(declare_kind(lamp.kind, "plugin lamps", still, 1).error().detail,
                HasSubstr("commands[0].action: this host has no action " + std::to_string(action)));
  }
}

TEST(Declarations, name_the_minor_that_a_known_action_needs) {
  Lamp lamp;
  lamp.command.action = KONDUCTOR_RESET;
  EXPECT_THAT(declare_kind(lamp.kind, "plugin lamps", still, 2).error().detail,
              HasSubstr("commands[0].action: action 17 needs plugin ABI 1.3, but the plugin declares 1.2"));
}

Result<KindDeclaration> declared_with(const konductor_hints& hints) {
  Lamp lamp;
  const konductor_extension extension{str(KONDUCTOR_HINTS), &hints};
  lamp.kind.extensions = &extension;
  lamp.kind.extension_count = 1;
  return declare_kind(lamp.kind, "plugin lamps", still);
}

TEST(Declarations, copies_hints_of_a_plugin_that_needs_no_minor) {
  const konductor_flag_hint flag{str("colour"), str("All lamps are white.")};
  const auto kind = declared_with({str(" torch  light "), &flag, 1});
  ASSERT_TRUE(kind) << kind.error().detail;
  EXPECT_THAT(kind->hints.synonyms, ElementsAre("torch", "light"));
  ASSERT_EQ(kind->hints.flags.size(), 1U);
  EXPECT_EQ(kind->hints.flags[0].flag, "colour");
  EXPECT_EQ(kind->hints.flags[0].advice, "All lamps are white.");
  EXPECT_TRUE(declared_with({}));
}

TEST(Declarations, refuses_invalid_hints) {
  const auto refusal = [](const konductor_hints& hints) {
    const auto kind = declared_with(hints);
    return kind ? "accepted" : kind.error().detail;
  };
  EXPECT_THAT(refusal({str("Torch"), nullptr, 0}), HasSubstr("hints.synonyms: \"Torch\" is not a lower-case word"));
  EXPECT_THAT(refusal({str("a b c d e f g h i j k l m n o p q"), nullptr, 0}), HasSubstr("17 words, more than 16"));
  EXPECT_THAT(refusal({{nullptr, 3}, nullptr, 0}), HasSubstr("hints.synonyms: is a null pointer"));
  EXPECT_THAT(refusal({{}, nullptr, 1}), HasSubstr("hints.flags: is a null pointer"));
  const std::vector<konductor_flag_hint> same(17, {str("key"), str("No.")});
  EXPECT_THAT(refusal({{}, same.data(), 17}), HasSubstr("hints.flags: has 17 items, more than 16"));
  EXPECT_THAT(refusal({{}, same.data(), 2}), HasSubstr("hints.flags[1].flag: --key is declared twice"));
  const konductor_flag_hint dashes{str("--key"), str("No.")};
  EXPECT_THAT(refusal({{}, &dashes, 1}), HasSubstr("without the dashes"));
  for (const std::string& advice :
       std::vector<std::string>{"", "two\nlines", "\x1b[2J", "\xff", std::string(401, 'x')}) {
    const konductor_flag_hint flag{str("key"), {advice.data(), advice.size()}};
    EXPECT_THAT(refusal({{}, &flag, 1}), HasSubstr("hints.flags[0].advice: "));
  }
}

TEST(Declarations, takes_flags_without_bounds_where_both_are_zero) {
  Lamp lamp;
  lamp.flags[0].minimum = lamp.flags[0].maximum = 0;
  const auto kind = declare_kind(lamp.kind, "plugin lamps", still);
  ASSERT_TRUE(kind) << kind.error().detail;
  EXPECT_EQ(kind->commands[0].flags[0].maximum, std::numeric_limits<std::int64_t>::max());
}

TEST(Declarations, takes_flags_that_append_to_a_list) {
  for (const char* path : {"spec.tints[]", "spec.tints[].name"}) {
    Lamp lamp;
    lamp.flags[0].path = str(path);
    const auto kind = declare_kind(lamp.kind, "plugin lamps", still);
    ASSERT_TRUE(kind) << kind.error().detail;
    EXPECT_EQ(kind->commands[0].flags[0].path, path);
  }
  for (const char* path :
       {"spec.tints[]name", "spec.[].name", "[]", "spec.tints[0]", "spec.a[].b[]", "spec.tints[]."}) {
    Lamp lamp;
    lamp.flags[0].path = str(path);
    EXPECT_THAT(declare_kind(lamp.kind, "p", still).error().detail, HasSubstr("is not a dotted path")) << path;
  }
}

void remove_claims(konductor_kind& kind) {
  kind.mode = KONDUCTOR_MODE_OBSERVED;
  kind.claim_lifetime = 0;
  kind.claim = {};
  kind.claim_spec_schema = {};
  kind.claim_field_count = 0;
  kind.command_count = 0;
}

TEST(Declarations, accepts_a_kind_without_claims) {
  Lamp lamp;
  remove_claims(lamp.kind);
  const auto kind = declare_kind(lamp.kind, "plugin lamps", still);
  EXPECT_TRUE(kind) << kind.error().detail;
}

TEST(Declarations, take_a_word_for_jobs_only_if_a_job_can_wait_by_it) {
  Lamp::Counted lamp;
  konductor_for_job how = {sizeof(how), 0, str("behind"), str("lamps"), str("name"), str("job")};
  lamp.kind.for_job = &how;
  const auto outcome = [&lamp] {
    const auto kind = declare_kind(lamp.kind, "plugin lamps", still);
    return kind ? "word: " + kind->for_job.word : kind.error().detail;
  };
  EXPECT_THAT(outcome(), HasSubstr("for_job: is for kinds without claims"));
  remove_claims(lamp.kind);
  lamp.kind.participant_field = lamp.wait.rounds_field = lamp.wait.round_field = lamp.wait.served_round_field = {};
  EXPECT_EQ(outcome(), "word: behind");
  how.item_field = {};
  EXPECT_THAT(outcome(), HasSubstr("item_field or job_field is missing"));
  how.word = str("timeout");
  EXPECT_THAT(outcome(), HasSubstr("is reserved by the host"));
  lamp.kind.struct_size = offsetof(konductor_kind, since_field);  // built for minor 2
  EXPECT_EQ(outcome(), "word: ");
}

TEST(Declarations, take_a_scale_of_two_integers) {
  Lamp lamp;
  EXPECT_FALSE(declare_kind(lamp.kind, "plugin lamps", still)->scales());
  lamp.kind.scale_spec_path = str("spec.bulbs");
  lamp.kind.scale_status_path = str("status.lit");
  const auto kind = declare_kind(lamp.kind, "plugin lamps", still);
  ASSERT_TRUE(kind) << kind.error().detail;
  EXPECT_TRUE(kind->scales());
  EXPECT_EQ(kind->scale.spec, "spec.bulbs");
  EXPECT_EQ(kind->scale.status, "status.lit");
}

TEST(Declarations, take_no_scale_from_a_plugin_that_was_built_before_there_was_one) {
  Lamp lamp;
  lamp.kind.scale_spec_path = str("garbage");
  lamp.kind.struct_size = offsetof(konductor_kind, scale_spec_path);
  const auto kind = declare_kind(lamp.kind, "plugin lamps", still);
  ASSERT_TRUE(kind) << kind.error().detail;
  EXPECT_FALSE(kind->scales());
}

struct Breach {
  const char* name;
  std::function<void(Lamp&)> bend;
  const char* reason;
};
void PrintTo(const Breach& breach, std::ostream* out) {
  *out << breach.name;
}

class BentDeclaration : public ::testing::TestWithParam<Breach> {};

TEST_P(BentDeclaration, is_refused_with_plugin_kind_and_member) {
  Lamp lamp;
  GetParam().bend(lamp);
  const auto kind = declare_kind(lamp.kind, "plugin lamps", still);
  ASSERT_FALSE(kind);
  EXPECT_EQ(kind.error().code, Errc::plugin_incompatible);
  EXPECT_THAT(kind.error().detail, HasSubstr("plugin lamps: kind"));
  EXPECT_THAT(kind.error().detail, HasSubstr(GetParam().reason));
}

void scale(Lamp& lamp, const char* spec_path, const char* status_path) {
  lamp.kind.scale_spec_path = str(spec_path);
  lamp.kind.scale_status_path = str(status_path);
}

const Breach breaches[] = {
    {"small_struct", [](Lamp& l) { l.kind.struct_size = 32; }, "struct_size 32 is too small"},
    {"no_size", [](Lamp& l) { l.kind.struct_size = 0; }, "struct_size 0 is too small"},
    {"mode", [](Lamp& l) { l.kind.mode = 9; }, "mode: this host does not know mode 9"},
    {"no_mode", [](Lamp& l) { l.kind.mode = 0; }, "mode: is missing, expected KONDUCTOR_MODE_GRANTED"},
    {"no_lifetime", [](Lamp& l) { l.kind.claim_lifetime = 0; },
     "claim_lifetime: is missing, expected KONDUCTOR_WITH_POD"},
    {"lifetime", [](Lamp& l) { l.kind.claim_lifetime = 7; }, "claim_lifetime: this host does not know 7"},
    {"decide", [](Lamp& l) { l.kind.decide = nullptr; }, "decide: is a null pointer"},
    {"null_text", [](Lamp& l) { l.kind.description = {nullptr, 5}; }, "description: is a null pointer"},
    {"long_text", [](Lamp& l) { l.kind.description.size = std::size_t{1} << 40U; }, "more than 262144"},
    {"not_text", [](Lamp& l) { l.kind.description = str("\xff\xfe"); }, "description: is not UTF-8"},
    {"no_description", [](Lamp& l) { l.kind.description = {}; }, "description: is missing"},
    {"kind_word", [](Lamp& l) { l.kind.names.kind = str("lamp"); }, "names.kind: \"lamp\" is not a CamelCase"},
    {"plural", [](Lamp& l) { l.kind.names.plural = str("Lamps"); }, "names.plural: \"Lamps\""},
    {"singular", [](Lamp& l) { l.kind.claim.singular = str("9x"); }, "claim.singular: \"9x\""},
    {"short_name", [](Lamp& l) { l.kind.names.short_name = str("l p"); }, "names.short_name: \"l p\""},
    {"same_names", [](Lamp& l) { l.kind.claim.plural = str("lamps"); }, "claim: shares the name \"lamps\""},
    {"claim_missing", [](Lamp& l) { l.kind.claim = {}; }, "claim.kind: \"\""},
    {"observed_claim", [](Lamp& l) { l.kind.mode = KONDUCTOR_MODE_OBSERVED; }, "has no claims"},
    {"primitive_field", [](Lamp& l) { l.kind.primitive_field = {}; }, "primitive_field: \"\""},
    {"units_field", [](Lamp& l) { l.kind.units_field = str("priority"); },
     "units_field: \"priority\" is reserved by the host"},
    {"schema_syntax", [](Lamp& l) { l.kind.spec_schema = str("{\"properties\": "); }, "spec_schema is not JSON"},
    {"schema_list", [](Lamp& l) { l.kind.spec_schema = str("[]"); }, "spec_schema is JSON of type array"},
    {"schema_member", [](Lamp& l) { l.kind.spec_schema = str("{\"type\": \"object\"}"); }, "has the field \"type\""},
    {"schema_type", [](Lamp& l) { l.kind.spec_schema = str(R"({"properties": {"a": {"description": "x"}}})"); },
     "spec_schema.a: the type is missing"},
    {"schema_type_typo",
     [](Lamp& l) { l.kind.spec_schema = str(R"({"properties": {"a": {"type": "interger", "description": "x"}}})"); },
     "spec_schema.a: the type \"interger\" is none of array, boolean, integer, number, object, string"},
    {"schema_words", [](Lamp& l) { l.kind.spec_schema = str(R"({"properties": {"a": {"type": "string"}}})"); },
     "spec_schema.a: the description is missing"},
    {"schema_inner",
     [](Lamp& l) {
       l.kind.spec_schema =
           str(R"({"properties": {"a": {"type": "array", "description": "x", "items": {"type": "string"}}}})");
     },
     "spec_schema.a[]: the description is missing"},
    {"schema_required", [](Lamp& l) { l.kind.spec_schema = str(R"({"required": ["gone"]})"); },
     "required names \"gone\""},
    {"host_field_ttl",
     [](Lamp& l) { l.kind.spec_schema = str(R"({"properties": {"ttl": {"type": "string", "description": "x"}}})"); },
     "spec_schema.ttl: this field is reserved by the host"},
    {"host_field_ledger",
     [](Lamp& l) {
       l.kind.status_schema = str(R"({"properties": {"ledger": {"type": "string", "description": "x"}}})");
     },
     "status_schema.ledger: this field is reserved by the host"},
    {"host_field_units",
     [](Lamp& l) {
       l.kind.claim_spec_schema = str(R"({"properties": {"bulbs": {"type": "string", "description": "x"}}})");
     },
     "claim_spec_schema.bulbs: this field is reserved by the host"},
    {"null_field",
     [](Lamp& l) {
       l.kind.claim_spec_schema =
           str(R"({"properties": {"tint": {"type": "string", "description": "x", "nullable": true}}})");
     },
     "claim_spec_schema.tint: nullable is not allowed in a claim's spec"},
    {"null_inside",
     [](Lamp& l) {
       l.kind.claim_spec_schema =
           str(R"({"properties": {"tints": {"type": "array", "description": "x", "items": {"type": "object",
               "description": "x", "properties": {"name": {"type": "string", "description": "x", "nullable": true}}}}}})");
     },
     "claim_spec_schema.tints[].name: nullable is not allowed in a claim's spec"},
    {"field_type", [](Lamp& l) { l.fields[0].type = 17; }, "claim_fields[0].type: 17 is no known type"},
    {"field_path", [](Lamp& l) { l.fields[1].path = str("spec.wats"); }, "has no field \"spec.wats\""},
    {"field_form", [](Lamp& l) { l.fields[1].path = str("spec..watts"); }, "has no field \"spec..watts\""},
    {"field_count", [](Lamp& l) { l.kind.claim_field_count = 257; }, "claim_fields: has 257 items, more than 256"},
    {"null_list", [](Lamp& l) { l.kind.rules = nullptr; }, "rules: is a null pointer, but should have 1 items"},
    {"rule_place", [](Lamp& l) { l.rules[0].place = 3; }, "rules[0].place: 3 is no known place"},
    {"rule_message", [](Lamp& l) { l.rules[0].message = {}; }, "rules[0].message: must be one line"},
    {"column_type", [](Lamp& l) { l.columns[0].type = str("int"); }, "columns[0].type: \"int\""},
    {"column_path", [](Lamp& l) { l.columns[0].json_path = str("spec"); }, "columns[0].json_path: \"spec\""},
    {"null_command", [](Lamp& l) { l.commands[0] = nullptr; }, "commands[0]: is a null pointer"},
    {"small_command", [](Lamp& l) { l.command.struct_size = 16; }, "commands[0].struct_size: 16 is too small"},
    {"verb", [](Lamp& l) { l.command.verb = str("Light It"); }, "the verb is not a lower-case word"},
    {"summary", [](Lamp& l) { l.command.summary = {}; }, "command \"light\": the summary must be one line"},
    {"flag_of_host", [](Lamp& l) { l.flags[0].name = str("timeout"); }, "--timeout is reserved by the host"},
    {"flag_of_hold",
     [](Lamp& l) {
       l.command.action = KONDUCTOR_HOLD;
       l.flags[0].name = str("keep");
     },
     "command \"light\": flags[0].name: --keep is reserved by the host"},
    {"letter_of_host",
     [](Lamp& l) {
       l.command.short_flag_count = 1;
       l.letters[0].letter = str("n");
     },
     "short_flags: -n is not one letter, or is reserved by the host"},
    {"letter_of_no_flag",
     [](Lamp& l) {
       l.command.short_flag_count = 1;
       l.letters[0].name = str("volts");
     },
     "short_flags: the command has no flag --volts"},
    {"flag_bounds", [](Lamp& l) { l.flags[0].minimum = 61; }, "flags[0].minimum: is above the maximum"},
    {"observed_plural",
     [](Lamp& l) {
       static const konductor_observes bulbs[] = {{str("batch"), str("Bulb s")}};
       l.kind.observes = bulbs;
       l.kind.observe_count = 1;
     },
     "observes[0]: \"Bulb s\" is not the plural name"},
    {"observed_group",
     [](Lamp& l) {
       static const konductor_observes bulbs[] = {{str("Batch/v1"), str("bulbs")}};
       l.kind.observes = bulbs;
       l.kind.observe_count = 1;
     },
     "observes[0]: \"Batch/v1\" is not a valid API group"},
    {"scale_half", [](Lamp& l) { l.kind.scale_spec_path = str("spec.bulbs"); },
     "scale_status_path: \"\" is no path that begins with status."},
    {"scale_other_half", [](Lamp& l) { l.kind.scale_status_path = str("status.lit"); },
     "scale_spec_path: \"\" is no path that begins with spec."},
    {"scale_swapped", [](Lamp& l) { scale(l, "status.lit", "spec.bulbs"); },
     "scale_spec_path: \"status.lit\" is no path"},
    {"scale_json_path", [](Lamp& l) { scale(l, ".spec.bulbs", "status.lit"); }, "\".spec.bulbs\" is no path"},
    {"scale_unknown", [](Lamp& l) { scale(l, "spec.bulb", "status.lit"); },
     "\"spec.bulb\" is no integer of the schema"},
    {"scale_text", [](Lamp& l) { scale(l, "spec.ttl", "status.lit"); }, "\"spec.ttl\" is no integer of the schema"},
    {"scale_open", [](Lamp& l) { scale(l, "spec.bulbs", "status.state.lit"); },
     "scale_status_path: \"status.state.lit\""},
    {"scale_selector",
     [](Lamp& l) {
       scale(l, "spec.bulbs", "status.lit");
       l.kind.status_schema = str(R"({"properties": {"lit": {"type": "integer", "description": "x"},
         "selector": {"type": "string", "description": "x"}}})");
     },
     "status_schema.selector: this field is reserved by the host"},
    {"fixed_json", [](Lamp& l) { l.fixed[0].json = str("red"); }, "fixed[0].json: is not a JSON value"},
};
INSTANTIATE_TEST_SUITE_P(Declarations, BentDeclaration, ::testing::ValuesIn(breaches),
                         [](const auto& test) { return test.param.name; });

TEST(Declarations, reads_letters_only_of_a_command_that_is_long_enough_to_have_them) {
  Lamp lamp;
  lamp.command.short_flag_count = 1;
  EXPECT_EQ(declare_kind(lamp.kind, "p", still).value().commands[0].flags[0].letter, "W");
  lamp.command.struct_size = offsetof(konductor_command, short_flags);
  EXPECT_EQ(declare_kind(lamp.kind, "p", still).value().commands[0].flags[0].letter, "");
}

TEST(Declarations, refuses_a_verb_or_a_flag_that_is_there_twice) {
  Lamp lamp;
  const konductor_command* twice[] = {&lamp.command, &lamp.command};
  lamp.kind.commands = twice;
  lamp.kind.command_count = 2;
  EXPECT_THAT(declare_kind(lamp.kind, "p", still).error().detail, HasSubstr("the verb is declared twice"));

  Lamp other;
  const konductor_flag flags[] = {other.flags[0], other.flags[0]};
  other.command.flags = flags;
  other.command.flag_count = 2;
  EXPECT_THAT(declare_kind(other.kind, "p", still).error().detail, HasSubstr("--watts is declared twice"));
}

struct PluginOfLamps {
  Lamp lamp;
  std::vector<const konductor_kind*> kinds = {&lamp.kind};
  konductor_plugin plugin = {sizeof(konductor_plugin), 1, 0, 0, str("lamps"), str("1.2.3"), kinds.data(), kinds.size()};
  std::string reason() {
    plugin.kinds = kinds.data();
    plugin.kind_count = kinds.size();
    const auto declared = declare_plugin(plugin, still);
    return declared ? "" : declared.error().detail;
  }
};

TEST(Declarations, name_their_plugin_in_every_kind) {
  PluginOfLamps lamps;
  const auto declared = declare_plugin(lamps.plugin, still);
  ASSERT_TRUE(declared) << declared.error().detail;
  EXPECT_EQ(declared->kinds.at(0).plugin_name, "lamps");
  EXPECT_EQ(declared->kinds.at(0).plugin_version, "1.2.3");
}

TEST(Declarations, tell_a_plugin_the_states_of_the_minor_version_that_it_needs) {
  for (const std::uint32_t minor : {0U, 1U}) {
    PluginOfLamps lamps;
    lamps.plugin.min_host_minor = minor;
    lamps.lamp.kind.decide = [](const konductor_input* input, const konductor_sink*) noexcept -> std::int32_t {
      return input->observed[0]->state == KONDUCTOR_MALFORMED ? 0 : 1;
    };
    const auto declared = declare_plugin(lamps.plugin, still);
    ASSERT_TRUE(declared) << declared.error().detail;
    const std::vector<core::ObservedObject> observed = {{core::ObservedState::malformed, "need", "", "", "", ""}};
    core::Observation observation;
    observation.observed = observed;
    EXPECT_EQ(declared->kinds[0].decide(observation).has_value(), minor == 1);
  }
}

TEST(Declarations, refuse_a_plugin_as_a_whole_when_its_own_facts_are_wrong) {
  PluginOfLamps null_kind, none, same, unnamed, odd_version, small;
  null_kind.kinds = {nullptr};
  none.kinds = {};
  same.kinds.push_back(&same.lamp.kind);
  unnamed.plugin.name = {};
  odd_version.plugin.version = str("one");
  small.plugin.struct_size = 8;
  EXPECT_THAT(null_kind.reason(), HasSubstr("kinds[0]: is a null pointer"));
  EXPECT_THAT(none.reason(), HasSubstr("kinds: there are none"));
  EXPECT_THAT(same.reason(), HasSubstr("the name \"lamps\" of Lamp is taken by Lamp"));
  EXPECT_THAT(unnamed.reason(), HasSubstr("plugin without a name: name:"));
  EXPECT_THAT(odd_version.reason(), HasSubstr("version: \"one\""));
  EXPECT_THAT(small.reason(), HasSubstr("struct_size 8 is too small"));
}

TEST(Declarations, are_refused_with_what_this_host_would_drop_or_cannot_serve) {
  const std::vector<std::pair<void (*)(Lamp&), const char*>> cases = {
      {[](Lamp& lamp) { lamp.kind.reserved = 1; }, "kind: a reserved or unknown field is not zero"},
      {[](Lamp& lamp) { lamp.fields[1].reserved = 1; }, "claim_fields[1].reserved"},
      {[](Lamp& lamp) { lamp.rules[0].reserved = 1; }, "rules[0].reserved"},
      {[](Lamp& lamp) { lamp.kind.traits = 512; }, "traits: this host does not know"},
      {[](Lamp& lamp) { lamp.kind.traits = KONDUCTOR_PAUSES; }, "needs KONDUCTOR_COUNTS_FAILURES"},
      {[](Lamp& lamp) { lamp.kind.traits = KONDUCTOR_ORDERS_WORK; }, "needs an identity_field"},
      {[](Lamp& lamp) { lamp.kind.group = str("apps"); }, "reserved for Kubernetes"},
      {[](Lamp& lamp) { lamp.kind.group = str("coordination.k8s.io"); }, "reserved for Kubernetes"},
      {[](Lamp& lamp) { lamp.kind.group = str("kubernetes.io"); }, "reserved for Kubernetes"},
      {[](Lamp& lamp) { lamp.kind.group = str("Example.com"); }, "not a domain in lower case"},
      {[](Lamp& lamp) { lamp.kind.identity_field = str("watts"); }, "identity_field: \"watts\" is no string"},
      {[](Lamp& lamp) { lamp.kind.given_word = str("token"); }, "reserved by the host"},
      {[](Lamp& lamp) { lamp.kind.given_word = str("a=b"); }, "not a word of lower-case letters"},
      {[](Lamp& lamp) { lamp.kind.use_within = 5; }, "use_within: must be from 2 s"}};
  for (const auto& [spoil, words] : cases) {
    Lamp lamp;
    spoil(lamp);
    EXPECT_THAT(declare_kind(lamp.kind, "p", still).error().detail, HasSubstr(words));
  }
}

/// A Lamp that closes.
struct ClosingLamp {
  ClosingLamp() {
    wait.struct_size = sizeof(wait);
    wait.open_phase = str("Open");
    lamp.kind.wait = &wait;
    lamp.kind.status_schema = str(R"({"properties": {"lit": {"type": "integer", "description": "How many are lit."},
        "phase": {"type": "string", "description": "Open or Closed."}}})");
    lamp.kind.use_within = 5'000'000;
    lamp.kind.traits = KONDUCTOR_CLOSES;
  }
  Lamp lamp;
  konductor_wait wait{};
};

TEST(Declarations, close_only_by_the_trait) {
  ClosingLamp closing;
  const auto kind = declare_kind(closing.lamp.kind, "p", still);
  ASSERT_TRUE(kind) << kind.error().detail;
  EXPECT_TRUE(kind->closes);
  EXPECT_TRUE(kind->wait.follows_spec);
  EXPECT_FALSE(kind->can_yield_name);

  closing.lamp.kind.traits = KONDUCTOR_YIELDS_NAME;
  const auto as_before = declare_kind(closing.lamp.kind, "p", still);
  ASSERT_TRUE(as_before) << as_before.error().detail;
  EXPECT_FALSE(as_before->closes) << "use_within and an open phase do not imply it";
  EXPECT_FALSE(as_before->wait.follows_spec);
  EXPECT_TRUE(as_before->can_yield_name);
}

TEST(Declarations, close_only_with_fresh_grants_and_one_open_phase) {
  const std::vector<std::pair<void (*)(ClosingLamp&), const char*>> cases = {
      {[](ClosingLamp& one) { one.lamp.kind.use_within = 0; }, "KONDUCTOR_CLOSES needs use_within"},
      {[](ClosingLamp& one) { one.lamp.kind.wait = nullptr; }, "and the declaration `wait` with the open phase"},
      {[](ClosingLamp& one) { one.wait.failed_phase = str("Failed"); }, "KONDUCTOR_CLOSES has no failed phase"}};
  for (const auto& [spoil, words] : cases) {
    ClosingLamp closing;
    spoil(closing);
    const auto kind = declare_kind(closing.lamp.kind, "p", still);
    ASSERT_FALSE(kind) << words;
    EXPECT_THAT(kind.error().detail, HasSubstr(words));
  }
  Lamp::Counted counted;
  counted.kind.traits = KONDUCTOR_CLOSES;
  EXPECT_THAT(declare_kind(counted.kind, "p", still).error().detail, HasSubstr("KONDUCTOR_CLOSES needs use_within"));
}

TEST(Declarations, never_read_padding) {
  Lamp lamp;
  lamp.kind.padding = 0xEEEE;
  lamp.kind.group = str("lamps.example.com");
  EXPECT_EQ(declare_kind(lamp.kind, "p", still).value().claim_resource().group, "lamps.example.com");
}

// As for a plugin built against an older header: what lies beyond its struct_size is never read.
TEST(Declarations, read_nothing_beyond_struct_size) {
  PluginOfLamps lamps;
  std::vector<unsigned char> memory(sizeof(konductor_plugin) + 64, 0xEE);
  lamps.plugin.struct_size = sizeof(konductor_plugin) + 64;  // newer than we are
  std::memcpy(memory.data(), &lamps.plugin, sizeof(konductor_plugin));
  EXPECT_FALSE(declare_plugin(*reinterpret_cast<const konductor_plugin*>(memory.data()), still));
  std::memset(memory.data() + sizeof(konductor_plugin), 0, 64);  // it does not use the newer members
  EXPECT_TRUE(declare_plugin(*reinterpret_cast<const konductor_plugin*>(memory.data()), still));

  std::vector<unsigned char> exact(offsetof(konductor_plugin, kinds));  // the sanitizer guards what follows
  lamps.plugin.struct_size = offsetof(konductor_plugin, kinds);
  std::memcpy(exact.data(), &lamps.plugin, exact.size());
  EXPECT_FALSE(declare_plugin(*reinterpret_cast<const konductor_plugin*>(exact.data()), still));
}

}  // namespace
}  // namespace konductor::core
