// A Budget is charged at each grant. It gets the amount back only if the owner reports that no work has begun.

#include <konductor/facts.hpp>
#include <konductor/json.hpp>
#include <konductor/plugin.hpp>

#include <string>

namespace {

using namespace konductor::plugin;

JsonObject object_in(std::string_view json) {
  return JsonObject::parse(json).value_or(JsonObject());
}

Answer decide(const Input& input, const Sink& sink) {
  const auto total = object_in(input.spec()).integer("total");
  if (!total) return Answer::not_understood;
  const JsonObject state = object_in(input.state());
  std::int64_t spent = state.integer("spent").value_or(0);
  // Decisions see a report until its claim has ended. So the state has the last tokens that were refunded.
  std::string refunded = state.string("refunded").value_or("");
  for (const Claim claim : input) {
    if (!claim.holds() || claim.outcome().empty()) continue;
    sink.finish(claim.index());
    const std::string token = "(" + std::to_string(claim.raw().token) + ")";
    if (refunded.find(token) != std::string::npos) continue;
    refunded.insert(0, token);
    spent -= claim.units();
  }
  std::size_t grants = 0;
  for (const Claim claim : input) {
    if (!claim.waits()) continue;
    if (claim.units() > *total - spent) {
      sink.wait(claim.index(), "Spent", "too little is left");
    } else if (grants++ < input.max_grants()) {
      sink.grant(claim.index());
      spent += claim.units();
    }
  }
  sink.state(JsonWriter().string("refunded", refunded.substr(0, 8192)).integer("spent", spent).text());
  sink.condition("Ready", KONDUCTOR_TRUE, "Serving", "grants until all is spent");
  return Answer::decided;
}

Answer describe(const Question& question, const Facts& facts) {
  const std::int64_t total = object_in(question.input().spec()).integer("total").value_or(0);
  const std::int64_t spent =
      std::max<std::int64_t>(object_in(question.input().state()).integer("spent").value_or(0), 0);
  facts.usage(total, spent);
  facts.available_if(spent < total, std::to_string(total - spent) + " are left");
  return Answer::decided;
}

constexpr konductor_facts facts = described_by<describe>("");
constexpr konductor_extension extensions[] = {extension(facts)};
constexpr konductor_flag flags[] = {
    integer_flag("amount", "N", "Amount to spend (default 1)", "spec.amount", 1, 1000000)};
constexpr konductor_command commands[] = {command(KONDUCTOR_RUN, "run", "Spend an amount on a command", flags)};
constexpr auto command_list = pointers(commands);

constexpr konductor_kind budget =
    Kind(KONDUCTOR_MODE_GRANTED)
        .group("finance.example.com")
        .primitive(names("Budget", "budgets", "budget"), "A Budget is spent by the work that starts.")
        .claim(names("Expense", "expenses", "expense"), "An Expense asks for an amount of a Budget.")
        .primitive_field("budget")
        .units_field("amount")
        .traits(KONDUCTOR_HEARS_UNUSED)
        .spec(R"({"required": ["total"], "properties": {
          "total": {"type": "integer", "minimum": 0, "maximum": 1000000, "description": "total is how much may be spent."}}})")
        .commands(command_list)
        .extensions(extensions)
        .decided_by<decide>();

}  // namespace

KONDUCTOR_PLUGIN("budget", "1.0.0", 4, &budget);
