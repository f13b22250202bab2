/* The frozen ABI on 64-bit Linux: every offset, size and value. Released plugins have these numbers compiled in.
 * Never change a line. For a new member at the end of a struct that GROWS, add a line and raise the struct's SIZE. */
#include <konductor/plugin.h>

#include <assert.h>
#include <stddef.h>

#define SIZE(type, size) static_assert(sizeof(konductor_##type) == (size), #type)
#define MEMBER(type, member, offset, size)                                                                          \
  static_assert(offsetof(konductor_##type, member) == (offset) && sizeof(((konductor_##type*)0)->member) == (size), \
                #type "." #member)
#define VALUE(name, value) static_assert(KONDUCTOR_##name == (value), #name)

SIZE(str, 16);
MEMBER(str, data, 0, 8);
MEMBER(str, size, 8, 8);

SIZE(value, 32);
MEMBER(value, type, 0, 4);
MEMBER(value, present, 4, 4);
MEMBER(value, integer, 8, 8);
MEMBER(value, string, 16, 16);

SIZE(field, 24);
MEMBER(field, path, 0, 16);
MEMBER(field, type, 16, 4);
MEMBER(field, reserved, 20, 4);

SIZE(need, 192);
MEMBER(need, struct_size, 0, 4);
MEMBER(need, padding, 4, 4);
MEMBER(need, id, 8, 16);
MEMBER(need, group, 24, 16);
MEMBER(need, version, 40, 16);
MEMBER(need, plural, 56, 16);
MEMBER(need, namespace_name, 72, 16);
MEMBER(need, object_name, 88, 16);
MEMBER(need, label_selector, 104, 16);
MEMBER(need, fields, 120, 8);
MEMBER(need, field_count, 128, 8);
MEMBER(need, kind, 136, 16);
MEMBER(need, owner, 152, 16);
MEMBER(need, asks_availability, 168, 8);
MEMBER(need, value, 176, 16);

SIZE(observed, 192);
MEMBER(observed, struct_size, 0, 4);
MEMBER(observed, state, 4, 4);
MEMBER(observed, need_id, 8, 16);
MEMBER(observed, object_name, 24, 16);
MEMBER(observed, object_uid, 40, 16);
MEMBER(observed, json, 56, 16);
MEMBER(observed, message, 72, 16);
MEMBER(observed, type_group, 88, 16);
MEMBER(observed, type_kind, 104, 16);
MEMBER(observed, type_has_status, 120, 4);
MEMBER(observed, has_status, 124, 4);
MEMBER(observed, availability, 128, 4);
MEMBER(observed, padding, 132, 4);
MEMBER(observed, availability_message, 136, 16);
MEMBER(observed, available_since, 152, 16);
MEMBER(observed, phases, 168, 16);
MEMBER(observed, changes_at, 184, 8);

SIZE(claim, 288);
MEMBER(claim, struct_size, 0, 4);
MEMBER(claim, state, 4, 4);
MEMBER(claim, uid, 8, 16);
MEMBER(claim, key, 24, 16);
MEMBER(claim, holder, 40, 16);
MEMBER(claim, units, 56, 8);
MEMBER(claim, priority, 64, 8);
MEMBER(claim, created, 72, 8);
MEMBER(claim, deadline, 80, 8);
MEMBER(claim, token, 88, 8);
MEMBER(claim, no_wait, 96, 4);
MEMBER(claim, pod_state, 100, 4);
MEMBER(claim, controller_kind, 104, 16);
MEMBER(claim, controller_uid, 120, 16);
MEMBER(claim, completion_index, 136, 8);
MEMBER(claim, outcome, 144, 16);
MEMBER(claim, fields, 160, 8);
MEMBER(claim, field_count, 168, 8);
MEMBER(claim, participant, 176, 16);
MEMBER(claim, granted_at, 192, 8);
MEMBER(claim, successor, 200, 16);
MEMBER(claim, last_served, 216, 8);
MEMBER(claim, given, 224, 16);
MEMBER(claim, reason, 240, 16);
MEMBER(claim, work_created, 256, 8);
MEMBER(claim, work_sequence, 264, 8);
MEMBER(claim, is_announced, 272, 4);
MEMBER(claim, is_overtaken, 276, 4);
MEMBER(claim, is_irrevocable, 280, 4);
MEMBER(claim, reserved, 284, 4);

SIZE(partition, 24);
MEMBER(partition, value, 0, 16);
MEMBER(partition, units, 16, 8);

SIZE(input, 200);
MEMBER(input, struct_size, 0, 4);
MEMBER(input, max_grants, 4, 4);
MEMBER(input, namespace_name, 8, 16);
MEMBER(input, name, 24, 16);
MEMBER(input, uid, 40, 16);
MEMBER(input, generation, 56, 8);
MEMBER(input, spec, 64, 16);
MEMBER(input, state, 80, 16);
MEMBER(input, now, 96, 8);
MEMBER(input, claims, 104, 8);
MEMBER(input, claim_count, 112, 8);
MEMBER(input, observed, 120, 8);
MEMBER(input, observed_count, 128, 8);
MEMBER(input, created, 136, 8);
MEMBER(input, left_out_units, 144, 8);
MEMBER(input, left_out_waiting, 152, 8);
MEMBER(input, left_out_from, 160, 8);
MEMBER(input, is_partitioned, 168, 4);
MEMBER(input, partitions, 176, 8);
MEMBER(input, partition_count, 184, 8);
MEMBER(input, failures_in_a_row, 192, 8);

SIZE(verdict, 64);
MEMBER(verdict, struct_size, 0, 4);
MEMBER(verdict, kind, 4, 4);
MEMBER(verdict, reason, 8, 16);
MEMBER(verdict, message, 24, 16);
MEMBER(verdict, grace, 40, 8);
MEMBER(verdict, given, 48, 16);

SIZE(sink, 80);
MEMBER(sink, struct_size, 0, 4);
MEMBER(sink, reserved, 4, 4);
MEMBER(sink, context, 8, 8);
MEMBER(sink, verdict, 16, 8);
MEMBER(sink, state, 24, 8);
MEMBER(sink, status, 32, 8);
MEMBER(sink, condition, 40, 8);
MEMBER(sink, need, 48, 8);
MEMBER(sink, look_again_at, 56, 8);
MEMBER(sink, event, 64, 8);
MEMBER(sink, extension, 72, 8);

SIZE(amounts, 16);
MEMBER(amounts, retry_after, 0, 8);
MEMBER(amounts, remainder, 8, 8);

SIZE(schedules, 8);
MEMBER(schedules, schedule, 0, 8);

SIZE(flag_hint, 32);
MEMBER(flag_hint, flag, 0, 16);
MEMBER(flag_hint, advice, 16, 16);

SIZE(hints, 32);
MEMBER(hints, synonyms, 0, 16);
MEMBER(hints, flags, 16, 8);
MEMBER(hints, flag_count, 24, 8);

SIZE(flag, 88);
MEMBER(flag, name, 0, 16);
MEMBER(flag, placeholder, 16, 16);
MEMBER(flag, help, 32, 16);
MEMBER(flag, path, 48, 16);
MEMBER(flag, type, 64, 4);
MEMBER(flag, required, 68, 4);
MEMBER(flag, minimum, 72, 8);
MEMBER(flag, maximum, 80, 8);

SIZE(short_flag, 32);
MEMBER(short_flag, name, 0, 16);
MEMBER(short_flag, letter, 16, 16);

SIZE(fixed, 32);
MEMBER(fixed, path, 0, 16);
MEMBER(fixed, json, 16, 16);

SIZE(command, 88);
MEMBER(command, struct_size, 0, 4);
MEMBER(command, action, 4, 4);
MEMBER(command, verb, 8, 16);
MEMBER(command, summary, 24, 16);
MEMBER(command, flags, 40, 8);
MEMBER(command, flag_count, 48, 8);
MEMBER(command, fixed, 56, 8);
MEMBER(command, fixed_count, 64, 8);
MEMBER(command, short_flags, 72, 8);
MEMBER(command, short_flag_count, 80, 8);

SIZE(names, 64);
MEMBER(names, kind, 0, 16);
MEMBER(names, plural, 16, 16);
MEMBER(names, singular, 32, 16);
MEMBER(names, short_name, 48, 16);

SIZE(rule, 40);
MEMBER(rule, place, 0, 4);
MEMBER(rule, reserved, 4, 4);
MEMBER(rule, rule, 8, 16);
MEMBER(rule, message, 24, 16);

SIZE(column, 72);
MEMBER(column, place, 0, 4);
MEMBER(column, priority, 4, 4);
MEMBER(column, name, 8, 16);
MEMBER(column, type, 24, 16);
MEMBER(column, json_path, 40, 16);
MEMBER(column, description, 56, 16);

SIZE(observes, 32);
MEMBER(observes, group, 0, 16);
MEMBER(observes, plural, 16, 16);

SIZE(wait, 88);
MEMBER(wait, struct_size, 0, 4);
MEMBER(wait, reserved, 4, 4);
MEMBER(wait, open_phase, 8, 16);
MEMBER(wait, failed_phase, 24, 16);
MEMBER(wait, rounds_field, 40, 16);
MEMBER(wait, round_field, 56, 16);
MEMBER(wait, served_round_field, 72, 16);

SIZE(for_job, 72);
MEMBER(for_job, struct_size, 0, 4);
MEMBER(for_job, reserved, 4, 4);
MEMBER(for_job, word, 8, 16);
MEMBER(for_job, list_field, 24, 16);
MEMBER(for_job, item_field, 40, 16);
MEMBER(for_job, job_field, 56, 16);

SIZE(kind, 528);
MEMBER(kind, struct_size, 0, 4);
MEMBER(kind, mode, 4, 4);
MEMBER(kind, claim_lifetime, 8, 4);
MEMBER(kind, reserved, 12, 4);
MEMBER(kind, description, 16, 16);
MEMBER(kind, claim_description, 32, 16);
MEMBER(kind, names, 48, 64);
MEMBER(kind, claim, 112, 64);
MEMBER(kind, spec_schema, 176, 16);
MEMBER(kind, status_schema, 192, 16);
MEMBER(kind, claim_spec_schema, 208, 16);
MEMBER(kind, claim_status_schema, 224, 16);
MEMBER(kind, primitive_field, 240, 16);
MEMBER(kind, units_field, 256, 16);
MEMBER(kind, claim_fields, 272, 8);
MEMBER(kind, claim_field_count, 280, 8);
MEMBER(kind, rules, 288, 8);
MEMBER(kind, rule_count, 296, 8);
MEMBER(kind, columns, 304, 8);
MEMBER(kind, column_count, 312, 8);
MEMBER(kind, commands, 320, 8);
MEMBER(kind, command_count, 328, 8);
MEMBER(kind, decide, 336, 8);
MEMBER(kind, observes, 344, 8);
MEMBER(kind, observe_count, 352, 8);
MEMBER(kind, scale_spec_path, 360, 16);
MEMBER(kind, scale_status_path, 376, 16);
MEMBER(kind, participant_field, 392, 16);
MEMBER(kind, wait, 408, 8);
MEMBER(kind, sight, 416, 4);
MEMBER(kind, padding, 420, 4);
MEMBER(kind, since_field, 424, 16);
MEMBER(kind, for_job, 440, 8);
MEMBER(kind, group, 448, 16);
MEMBER(kind, identity_field, 464, 16);
MEMBER(kind, given_word, 480, 16);
MEMBER(kind, use_within, 496, 8);
MEMBER(kind, traits, 504, 8);
MEMBER(kind, extensions, 512, 8);
MEMBER(kind, extension_count, 520, 8);

SIZE(extension, 24);
MEMBER(extension, name, 0, 16);
MEMBER(extension, data, 16, 8);

SIZE(question, 64);
MEMBER(question, struct_size, 0, 4);
MEMBER(question, has_claims, 4, 4);
MEMBER(question, input, 8, 8);
MEMBER(question, status, 16, 16);
MEMBER(question, value, 32, 16);
MEMBER(question, typed_time, 48, 16);

SIZE(dependency, 144);
MEMBER(dependency, struct_size, 0, 4);
MEMBER(dependency, progress, 4, 4);
MEMBER(dependency, group, 8, 16);
MEMBER(dependency, type, 24, 16);
MEMBER(dependency, namespace_name, 40, 16);
MEMBER(dependency, object_name, 56, 16);
MEMBER(dependency, label_selector, 72, 16);
MEMBER(dependency, owner, 88, 16);
MEMBER(dependency, title, 104, 16);
MEMBER(dependency, message, 120, 16);
MEMBER(dependency, needs_no_run, 136, 4);
MEMBER(dependency, reserved, 140, 4);

SIZE(facts_sink, 72);
MEMBER(facts_sink, struct_size, 0, 4);
MEMBER(facts_sink, reserved, 4, 4);
MEMBER(facts_sink, context, 8, 8);
MEMBER(facts_sink, usage, 16, 8);
MEMBER(facts_sink, availability, 24, 8);
MEMBER(facts_sink, blocked, 32, 8);
MEMBER(facts_sink, dependency, 40, 8);
MEMBER(facts_sink, changes_at, 48, 8);
MEMBER(facts_sink, remark, 56, 8);
MEMBER(facts_sink, typed_time, 64, 8);

SIZE(facts, 64);
MEMBER(facts, struct_size, 0, 4);
MEMBER(facts, reserved, 4, 4);
MEMBER(facts, describe, 8, 8);
MEMBER(facts, phases, 16, 16);
MEMBER(facts, value_word, 32, 16);
MEMBER(facts, limit_word, 48, 16);

SIZE(plugin, 64);
MEMBER(plugin, struct_size, 0, 4);
MEMBER(plugin, abi_major, 4, 4);
MEMBER(plugin, min_host_minor, 8, 4);
MEMBER(plugin, reserved, 12, 4);
MEMBER(plugin, name, 16, 16);
MEMBER(plugin, version, 32, 16);
MEMBER(plugin, kinds, 48, 8);
MEMBER(plugin, kind_count, 56, 8);

SIZE(note, 88);
MEMBER(note, abi_major, 0, 4);
MEMBER(note, min_host_minor, 4, 4);
MEMBER(note, name, 8, 48);
MEMBER(note, version, 56, 32);

VALUE(STRING, 1);
VALUE(INTEGER, 2);
VALUE(BOOLEAN, 3);
VALUE(DURATION, 4);
VALUE(PRESENT, 1);
VALUE(ABSENT, 2);
VALUE(UNSYNCED, 3);
VALUE(FORBIDDEN, 4);
VALUE(NOT_INSTALLED, 5);
VALUE(TOO_MANY, 6);
VALUE(MALFORMED, 7);
VALUE(DELETED, 8);
VALUE(WAITING, 1);
VALUE(GRANTED, 2);
VALUE(REVOKING, 3);
VALUE(ENDED, 4);
VALUE(POD_NONE, 0);
VALUE(POD_ALIVE, 1);
VALUE(POD_SUCCEEDED, 2);
VALUE(POD_FAILED, 3);
VALUE(POD_GONE, 4);
VALUE(POD_UNKNOWN, 5);
VALUE(WAIT, 1);
VALUE(GRANT, 2);
VALUE(GRANT_CONSUME, 3);
VALUE(DENY, 4);
VALUE(REVOKE, 5);
VALUE(DISCARD, 6);
VALUE(FINISH, 7);
VALUE(SATISFIED, 8);
VALUE(PARK, 9);
VALUE(EVENT_NORMAL, 1);
VALUE(EVENT_WARNING, 2);
VALUE(FALSE, 0);
VALUE(TRUE, 1);
VALUE(UNKNOWN, 2);
VALUE(LONGEST_GIVEN, 2048);
VALUE(SHOW_MORE, 2);
VALUE(SHOW_ALL, 3);
VALUE(SHOW_PARTITIONS, 4);
VALUE(FEW, 16);
VALUE(ACQUIRE, 1);
VALUE(RUN, 2);
VALUE(HOLD, 3);
VALUE(RENEW, 4);
VALUE(RELEASE, 5);
VALUE(REPORT, 6);
VALUE(HAND_OVER, 7);
VALUE(WAIT_FOR_PHASE, 8);
VALUE(SHOW, 9);
VALUE(LIST, 10);
VALUE(CREATE, 11);
VALUE(DELETE, 12);
VALUE(SET, 13);
VALUE(EVALUATE, 14);
VALUE(JOIN, 15);
VALUE(STEP_DOWN, 16);
VALUE(RESET, 17);
VALUE(PAUSE, 18);
VALUE(RESUME, 19);
VALUE(OF_PRIMITIVE, 1);
VALUE(OF_CLAIM, 2);
VALUE(MODE_GRANTED, 1);
VALUE(MODE_COUNTED, 2);
VALUE(MODE_OBSERVED, 3);
VALUE(WITH_POD, 1);
VALUE(WITH_PRIMITIVE, 2);
VALUE(SEES_ALL, 0);
VALUE(SEES_FIRST, 1);
VALUE(SEES_FIRST_OF_EACH, 2);
VALUE(HOLDERS_REPORT, 1);
VALUE(ALWAYS_WAITS, 2);
VALUE(HEARS_UNUSED, 4);
VALUE(ORDERS_WORK, 8);
VALUE(LIMITS_STARTS, 16);
VALUE(CLOSES, 32);
VALUE(YIELDS_NAME, 64);
VALUE(COUNTS_FAILURES, 128);
VALUE(PAUSES, 256);
VALUE(NO_SEQUENCE, -1);
VALUE(NOT_ASKED, 0);
VALUE(AVAILABLE, 1);
VALUE(NOT_YET, 2);
VALUE(NEVER, 3);
VALUE(WRONG_VALUE, 4);
VALUE(NOT_STATED, 5);
VALUE(NO_ANSWER, 6);
VALUE(NOT_JUDGED, 0);
VALUE(UNMET, 1);
VALUE(MET, 2);
VALUE(FAILED, 3);
VALUE(NO_LIMIT, -1);
VALUE(MOST_BLOCKERS, 64);
VALUE(MOST_DEPENDENCIES, 128);
VALUE(MOST_HINTS, 16);
VALUE(MOST_ADVICE_BYTES, 400);
VALUE(ABI_MAJOR, 1);
VALUE(NOTE_TYPE, 1);
