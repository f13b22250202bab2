#include "fuzz.hpp"
#include "kondctl/commands/served_commands.hpp"
#include "unit/kondctl/widgets.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

using namespace konductor;
using fuzz::expect;

namespace {

/// Returns a line for each one of the input: its error, or the number of its claims.
std::string answers_to(std::string_view input, std::size_t piece) {
  static const std::vector kinds = {kondctl::test::widget_kind(), kondctl::test::party_kind()};
  static kondctl::ServedCommands commands(kinds, 42, "");
  kondctl::ServeReader reader;
  kondctl::ServeBacklog backlog;
  std::string answers;
  for (std::size_t at = 0; at < input.size() + piece; at += piece) {
    for (const kondctl::ServeLine& line : reader.feed(input.substr(std::min(at, input.size()), piece))) {
      std::string message;
      if (const auto* rejected = std::get_if<kondctl::RejectedLine>(&line)) message = rejected->why;
      if (const auto* call = std::get_if<kondctl::BeginCall>(&line)) {
        const auto parsed = commands.parse(*call);
        message = parsed ? std::to_string(parsed->if_action()->with.size()) : parsed.error().detail;
        expect(!message.empty(), "a refusal has its cause");
      }
      backlog.add(std::visit([](const auto& one) { return one.id; }, line), {{"event", "e"}, {"message", message}}, {});
      const std::string answer = backlog.take();
      expect(answer.find('\n') == answer.size() - 1 && nlohmann::json::accept(answer), "an answer is one line of JSON");
      answers += answer;
    }
  }
  return answers;
}

}  // namespace

/// The standard input of `kondctl serve`.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text = fuzz::text_of(data, size);
  expect(answers_to(text, 1) == answers_to(text, size + 1), "the size of the pieces changes nothing");
  return 0;
}
