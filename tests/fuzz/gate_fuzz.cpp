#include "fuzz/fuzz.hpp"
#include "gate/compare.hpp"
#include "gate/evaluate.hpp"
#include "gate/runs.hpp"
#include "gate/short_form.hpp"

#include <string>
#include <string_view>

namespace {

using namespace konductor;
using fuzz::expect;

void compare_both_ways(std::string_view one, std::string_view other) {
  const auto holds = [](std::string_view left, const char* op, std::string_view right) {
    return gate::compare({left}, op, right) == gate::Comparison::holds;
  };
  expect(holds(one, "=", other) != holds(one, "!=", other), "values are equal or not");
  expect(holds(one, "=", other) == holds(other, "=", one), "equality has no direction");
  expect(holds(one, "<", other) == holds(other, ">", one), "the order is the same from both sides");
  expect(!holds(one, "<", other) || !holds(one, ">=", other), "a value is not both less and at least as much");
}

}  // namespace

/// Lines: a short form, a selector, two values to compare, and the group and kind of an object. Its fields follow.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  fuzz::Lines lines(fuzz::text_of(data, size));
  const auto text = lines.next();
  const gate::Condition condition = gate::parse_condition(text, lines.next());
  expect(condition.error || condition.name.empty() != condition.selector.empty(),
         "a condition has a name or a selector");
  const auto one = lines.next();
  compare_both_ways(one, lines.next());
  expect(!gate::parse_time(one) || one.size() >= 20, "a time has a date, a time of day and a zone");

  konductor_observed object{};
  object.state = KONDUCTOR_PRESENT;
  object.need_id = plugin::str("id");
  object.type_group = plugin::str(lines.next());
  object.type_kind = plugin::str(lines.next());
  object.type_has_status = 1;
  object.json = plugin::str(lines.rest());
  const konductor_observed* const answers[] = {&object};
  konductor_input input{};
  input.observed = answers;
  input.observed_count = 1;
  gate::Uids remembered;
  const gate::Finding finding = gate::evaluate(condition, "id", plugin::Input(input), remembered);
  expect(!finding.why.empty(), "each finding says why");
  expect(!condition.error || finding.outcome == gate::Outcome::unmet, "a wrong condition decides nothing");
  return 0;
}
