// A Job can have a Dawn of its own, so `konductor jobs` calls this plugin. The name in its list says what goes wrong.

#include <konductor/facts.hpp>
#include <konductor/plugin.hpp>

#include <cstdio>
#include <cstdlib>
#include <string>

namespace {

using namespace konductor::plugin;

void misbehave(std::string_view spec) {
  const auto says = [spec](const char* word) { return spec.find(word) != std::string_view::npos; };
  if (says("crash")) std::abort();
  if (says("exit")) std::exit(0);  // NOLINT(concurrency-mt-unsafe): this is the fault
  static char* volatile lost = nullptr;
  if (says("allocate")) lost = new char[std::size_t{700} << 20U]();
  while (says("hang") && lost == nullptr) {
  }
}

[[gnu::destructor]] void say_goodbye() {
  std::puts("noise at the end");
}

Answer decide(const Input& input, const Sink& /*sink*/) {
  misbehave(input.spec());
  return Answer::decided;
}

Answer describe(const Question& question, const Facts& /*facts*/) {
  misbehave(question.input().spec());
  return Answer::decided;
}

constexpr konductor_facts facts = described_by<describe>("");
constexpr konductor_extension extensions[] = {extension(facts)};
constexpr konductor_wait opens = wait_for("Open", "Failed");
constexpr konductor_for_job for_a_job = for_job("until", "list", "name", "workload");
constexpr konductor_flag flags[] = {string_flag("for", "NAME", "What goes wrong", "spec.list[].name")};
constexpr konductor_command commands[] = {command(KONDUCTOR_EVALUATE, "wait", "Wait for a dawn", flags)};
constexpr auto command_list = pointers(commands);

constexpr konductor_kind dawn =
    Kind(KONDUCTOR_MODE_OBSERVED)
        .primitive(names("Dawn", "dawns", "dawn"), "A Dawn never comes.")
        .spec(R"({"properties": {"workload": {"type": "string", "description": "workload is the Job."},
          "list": {"type": "array", "description": "list has the faults.",
          "items": {"type": "object", "description": "One fault.", "properties": {
            "name": {"type": "string", "description": "name is a fault."}}}}}})")
        .status(R"({"properties": {"phase": {"type": "string", "description": "phase is never set."}}})")
        .commands(command_list)
        .waits(opens)
        .made(for_a_job)
        .extensions(extensions)
        .decided_by<decide>();

}  // namespace

KONDUCTOR_PLUGIN("dawn", "1.0.0", 4, &dawn);
