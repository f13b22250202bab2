#include "core/loader/wire_output.hpp"

#include "core/loader/abi_struct.hpp"
#include "core/loader/sink.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <initializer_list>
#include <span>

// The record_ functions run in the child, and write each call as a SinkCall and its arguments. The replay_ functions
// run in the parent, and read the same order.
namespace konductor::core {
namespace {

enum class SinkCall : std::uint8_t {
  end,
  verdict,
  state,
  status,
  condition,
  need,
  look_again_at,
  event,
  retry_after,
  remainder,
  schedule
};

/// What a plugin passed for a struct pointer. `longer`: the struct has non-zero members that this host does not know.
enum class Shape : std::uint8_t { null, known, longer };

constexpr std::size_t recorded_text = KONDUCTOR_LONGEST_GIVEN + 8;  // bytes; more than a Sink accepts in any string
constexpr std::size_t recorded_object = std::size_t{1} << 20U;      // bytes of a state or a status
constexpr std::size_t recorded_objects = 3;                         // state and status; a third call is always a breach
constexpr std::size_t recorded_others = 300;  // more than all conditions, needs and events that are allowed
constexpr std::size_t recorded_fields = 65;   // of a need; one more than is allowed

// These assertions fail if the ABI appends a member, which must then be recorded and replayed too.
static_assert(offsetof(konductor_verdict, given) + sizeof(konductor_str) == sizeof(konductor_verdict));
static_assert(offsetof(konductor_need, value) + sizeof(konductor_str) == sizeof(konductor_need));
static_assert(offsetof(konductor_sink, extension) + sizeof(void*) == sizeof(konductor_sink));

constexpr std::array texts_of_need{&konductor_need::id,
                                   &konductor_need::group,
                                   &konductor_need::version,
                                   &konductor_need::plural,
                                   &konductor_need::namespace_name,
                                   &konductor_need::object_name,
                                   &konductor_need::label_selector,
                                   &konductor_need::kind,
                                   &konductor_need::owner,
                                   &konductor_need::value};

/// Starts the record of a call. Returns null if the counter `left` is used up.
WireWriter* begin_call(void* context, SinkCall call, std::size_t SinkRecorder::Record::* left) {
  auto& record = *static_cast<SinkRecorder::Record*>(context);
  if (record.*left == 0) return nullptr;
  --(record.*left);
  record.bytes.number(call);
  return &record.bytes;
}

void record_texts(WireWriter& to, std::initializer_list<konductor_str> texts) {
  for (const auto text : texts) to.text({text.data, std::min(text.size, recorded_text)});
}

template <class Struct>
Shape shape_of(const Struct* given) {
  if (given == nullptr) return Shape::null;
  return has_unknown_tail(given) ? Shape::longer : Shape::known;
}

void record_verdict(void* context, std::size_t index, const konductor_verdict* given) noexcept {
  auto* const to = begin_call(context, SinkCall::verdict, &SinkRecorder::Record::verdicts_left);
  if (to == nullptr) return;
  const auto verdict = given == nullptr ? konductor_verdict{} : copy_growing(given);
  to->number(index);
  to->number(shape_of(given));
  to->number(verdict.kind);
  to->number(verdict.grace);
  record_texts(*to, {verdict.reason, verdict.message, verdict.given});
}

template <SinkCall Call>
void record_object(void* context, konductor_str text) noexcept {
  if (auto* const to = begin_call(context, Call, &SinkRecorder::Record::objects_left))
    to->text({text.data, std::min(text.size, recorded_object)});
}

void record_condition(void* context, konductor_str type, konductor_condition_status status, konductor_str reason,
                      konductor_str message) noexcept {
  auto* const to = begin_call(context, SinkCall::condition, &SinkRecorder::Record::others_left);
  if (to == nullptr) return;
  to->number(status);
  record_texts(*to, {type, reason, message});
}

void record_need(void* context, const konductor_need* given) noexcept {
  auto* const to = begin_call(context, SinkCall::need, &SinkRecorder::Record::others_left);
  if (to == nullptr) return;
  const auto need = given == nullptr ? konductor_need{} : copy_growing(given);
  to->number(shape_of(given));
  for (const auto member : texts_of_need) record_texts(*to, {need.*member});
  to->number(need.asks_availability);
  const auto count = std::min(need.field_count, recorded_fields);
  to->number(count);
  to->number(need.fields == nullptr ? 0 : 1);
  if (need.fields == nullptr) return;
  // If there are too many fields, a Sink reads none of them, so record empty strings.
  for (std::size_t i = 0; i < count; ++i)
    record_texts(*to, {count < recorded_fields ? need.fields[i] : konductor_str{}});
}

/// Keeps only the earliest time, which finish() writes. A Sink also uses only the earliest time. An invalid time is 0
/// or negative, so it is earlier than all valid times, and the Sink still sees the breach.
void record_look_again_at(void* context, std::int64_t time) noexcept {
  auto& earliest = static_cast<SinkRecorder::Record*>(context)->look_again_at;
  earliest = std::min(time, earliest.value_or(time));
}

void record_event(void* context, konductor_event_type type, konductor_str reason, konductor_str message) noexcept {
  auto* const to = begin_call(context, SinkCall::event, &SinkRecorder::Record::others_left);
  if (to == nullptr) return;
  to->number(type);
  record_texts(*to, {reason, message});
}

template <SinkCall Call>
void record_amount(void* context, std::int64_t amount) noexcept {
  if (auto* const to = begin_call(context, Call, &SinkRecorder::Record::amounts_left)) to->number(amount);
}

void record_schedule(void* context, std::int64_t units, std::int64_t interval) noexcept {
  auto* const to = begin_call(context, SinkCall::schedule, &SinkRecorder::Record::amounts_left);
  if (to == nullptr) return;
  to->number(units);
  to->number(interval);
}

constexpr konductor_schedules recorded_schedules{record_schedule};
constexpr konductor_amounts recorded_amounts{record_amount<SinkCall::retry_after>, record_amount<SinkCall::remainder>};

/// Rebuilds a struct with the recorded Shape. For Shape::longer, struct_size also covers the non-zero `tail`, so that
/// the Sink finds unknown members as it would in the original struct.
template <class Struct>
struct Shaped {
  Struct known{};
  std::uint64_t tail = 1;

  const Struct* as(Shape shape) {
    known.struct_size = shape == Shape::longer ? sizeof(Shaped) : sizeof(Struct);
    return shape == Shape::null ? nullptr : &known;
  }
};

template <class Integer>
Integer next_number(WireReader& from) {
  Integer value{};
  from.number(value);
  return value;
}

konductor_str next_text(WireReader& from) {
  konductor_str text{};
  from.text(text);
  return text;
}

void replay_verdict(WireReader& from, const konductor_sink& sink) {
  const auto index = next_number<std::size_t>(from);
  const auto shape = next_number<Shape>(from);
  Shaped<konductor_verdict> verdict;
  from.number(verdict.known.kind);
  from.number(verdict.known.grace);
  from.text(verdict.known.reason);
  from.text(verdict.known.message);
  from.text(verdict.known.given);
  sink.verdict(sink.context, index, verdict.as(shape));
}

void replay_condition(WireReader& from, const konductor_sink& sink) {
  const auto status = next_number<konductor_condition_status>(from);
  const auto type = next_text(from);
  const auto reason = next_text(from);
  sink.condition(sink.context, type, status, reason, next_text(from));
}

void replay_need(WireReader& from, const konductor_sink& sink) {
  const auto shape = next_number<Shape>(from);
  Shaped<konductor_need> need;
  for (const auto member : texts_of_need) from.text(need.known.*member);
  from.number(need.known.asks_availability);
  from.number(need.known.field_count);
  std::array<konductor_str, recorded_fields> fields{};
  if (need.known.field_count > fields.size()) return from.fail();
  if (next_number<int>(from) != 0) {  // 0: the plugin has passed a null pointer for `fields`
    for (auto& field : std::span(fields).first(need.known.field_count)) from.text(field);
    need.known.fields = fields.data();
  }
  sink.need(sink.context, need.as(shape));
}

void replay_event(WireReader& from, const konductor_sink& sink) {
  const auto type = next_number<konductor_event_type>(from);
  const auto reason = next_text(from);
  sink.event(sink.context, type, reason, next_text(from));
}

template <class Extension>
const Extension& extension_of(const konductor_sink& sink, std::string_view name) {
  return *static_cast<const Extension*>(sink.extension(sink.context, {name.data(), name.size()}));
}

void replay_schedule(WireReader& from, const konductor_sink& sink) {
  const auto units = next_number<std::int64_t>(from);
  const auto interval = next_number<std::int64_t>(from);
  extension_of<konductor_schedules>(sink, KONDUCTOR_SCHEDULES).schedule(sink.context, units, interval);
}

}  // namespace

SinkRecorder::SinkRecorder() {
  c_sink_.struct_size = sizeof(c_sink_);
  c_sink_.context = &record_;
  c_sink_.verdict = record_verdict;
  c_sink_.state = record_object<SinkCall::state>;
  c_sink_.status = record_object<SinkCall::status>;
  c_sink_.condition = record_condition;
  c_sink_.need = record_need;
  c_sink_.look_again_at = record_look_again_at;
  c_sink_.event = record_event;
  c_sink_.extension = find_sink_extension<&recorded_amounts, &recorded_schedules>;
}

void SinkRecorder::begin(std::size_t claim_count) {
  record_.bytes.clear();
  record_.verdicts_left = claim_count + 1;  // one too many, so that the Sink sees the breach
  record_.amounts_left = claim_count + 1;
  record_.objects_left = recorded_objects;
  record_.others_left = recorded_others;
  record_.look_again_at.reset();
}

std::string_view SinkRecorder::finish(const DecideReturn& returned) {
  auto& to = record_.bytes;
  if (record_.look_again_at) {
    to.number(SinkCall::look_again_at);
    to.number(*record_.look_again_at);
  }
  to.number(SinkCall::end);
  to.number(returned.code);
  to.number(returned.took.count());
  return to.bytes();
}

std::optional<DecideReturn> replay(std::string_view record, const konductor_sink& sink) {
  const auto& amounts = extension_of<konductor_amounts>(sink, KONDUCTOR_AMOUNTS);
  WireReader from(record);
  for (;;) {
    switch (next_number<SinkCall>(from)) {
      case SinkCall::verdict: replay_verdict(from, sink); break;
      case SinkCall::state: sink.state(sink.context, next_text(from)); break;
      case SinkCall::status: sink.status(sink.context, next_text(from)); break;
      case SinkCall::condition: replay_condition(from, sink); break;
      case SinkCall::need: replay_need(from, sink); break;
      case SinkCall::look_again_at: sink.look_again_at(sink.context, next_number<std::int64_t>(from)); break;
      case SinkCall::event: replay_event(from, sink); break;
      case SinkCall::retry_after: amounts.retry_after(sink.context, next_number<std::int64_t>(from)); break;
      case SinkCall::remainder: amounts.remainder(sink.context, next_number<std::int64_t>(from)); break;
      case SinkCall::schedule: replay_schedule(from, sink); break;
      case SinkCall::end: {  // a reader that has failed returns 0, which is also `end`
        const DecideReturn returned{next_number<std::int32_t>(from), kube::Duration{next_number<std::int64_t>(from)}};
        if (from.failed() || from.left() != 0) return std::nullopt;
        return returned;
      }
      default: return std::nullopt;
    }
  }
}

}  // namespace konductor::core
