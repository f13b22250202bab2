#include "core/loader/sink.hpp"
#include "core/loader/wire_declaration.hpp"
#include "core/loader/wire_facts.hpp"
#include "core/loader/wire_input.hpp"
#include "core/loader/wire_output.hpp"
#include "fuzz/fuzz.hpp"

#include <string>
#include <string_view>
#include <vector>

using namespace konductor;
using fuzz::expect;

/// The bytes between a host and a plugin's process, whose memory the plugin may have damaged.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes = fuzz::text_of(data, size);
  core::InputReader inputs;
  core::WireReader from(bytes);
  if (const auto* input = inputs.read(from)) {
    core::WireWriter first;
    core::write_input(first, *input);
    core::WireReader again(first.bytes());
    const auto* same = inputs.read(again);
    expect(same != nullptr, "an input that was written can be read");
    core::WireWriter second;
    core::write_input(second, *same);
    expect(first.bytes() == second.bytes(), "an input stays the same");
  }

  if (const auto facts = core::read_facts(bytes, 3))
    expect(core::read_facts(core::write_facts(facts), 3).value() == *facts, "facts stay the same");
  if (const auto declaration = core::read_declaration(bytes)) {
    const std::string written = core::write_declaration(*declaration);
    expect(core::write_declaration(core::read_declaration(written).value()) == written, "a declaration stays the same");
  }

  const std::vector<core::ClaimFacts> claims(3);
  core::Observation observation;
  observation.claims = claims;
  observation.max_grants = 1;
  core::KindDeclaration kind;
  kind.mode = core::Mode::granted;
  kind.use_within = size % 2 == 0 ? 0 : 1;  // only such a kind has amounts
  core::Sink direct(kind);
  direct.begin(observation);
  const auto returned = core::replay(bytes, direct.c_sink());
  if (!returned) return 0;

  core::SinkRecorder recorder;
  recorder.begin(claims.size());
  core::replay(bytes, recorder.c_sink());
  core::Sink replayed(kind);
  replayed.begin(observation);
  expect(core::replay(recorder.finish(*returned), replayed.c_sink()).has_value(), "a record can be replayed");
  expect(direct.breach().has_value() == replayed.breach().has_value(), "a record hides no breach, and adds none");
  return 0;
}
