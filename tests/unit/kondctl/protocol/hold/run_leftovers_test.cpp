#include "tests/unit/kondctl/protocol/hold/run_play.hpp"

#include <tuple>

namespace konductor::kondctl::test::play {
namespace {

TEST(RunMachine, awaits_readers_and_stops_strays_after_the_first_process) {
  const Actor producer = child(15, 12).piped({.output = 77});
  expect_plays({
      {"no leftovers", {short_script}, {}, "1s success"},
      {"ends in time", {short_script, background.ending_at(seconds{2})}, {}, "2s success"},
      {"stray", {short_script, background}, {}, "3s TERM 11, 3s success", {"stopping process 11 (p), which"}},
      {"deaf stray",
       {short_script, background.stopping_in(never)},
       {},
       "3s TERM 11, 13s KILL 11, 13s success",
       {"stopping process 11", "killing process 11"}},
      {"flags",
       {short_script, background.stopping_in(never)},
       {},
       "31s TERM 11, 32s KILL 11, 32s success",
       {"stopping process 11", "killing process 11"},
       {.stop_grace = seconds{1}, .leftover_grace = seconds{30}}},
      {"reader", {short_script, reader.ending_at(seconds{9})}, {}, "9s success"},
      {"slow reader and its child",
       {short_script, reader.ending_at(seconds{40}), child(15, 12).ending_at(seconds{39})},
       {},
       "40s success",
       {"read by process 12 (p);"}},
      {"a stray keeps the reader's pipe open",
       {short_script, background, reader.ending_at(seconds{4})},
       {},
       "3s TERM 11, 4s success",
       {"stopping process 11 (p), which"}},
      {"the reader reads its own child",
       {short_script, reader.ending_at(seconds{4}), producer},
       {},
       "3s TERM 15, 4s success",
       {"stopping process 15"}},
      {"a parent passes SIGTERM on to other groups",
       {short_script, background.stopping_in(seconds{3}), child(15, 11), child(16, 11, 16)},
       {},
       "3s TERM 11, 3s TERM 15, 6s TERM 16, 6s success",
       {"stopping processes 11 (p), 15 (p), which", "stopping process 16"}},
      {"without /proc",
       {short_script, background.with(&WorkProcess::pid, -first_pid)},
       {},
       "3s TERM -10, 3s release 0",
       {"stopping process group 10"}},
      {"another user", {short_script, of_other_user.ending_at(seconds{50})}, {}, "50s success", {"no permission"}},
  });
}

TEST(RunMachine, stops_readers_and_fails_after_the_reader_grace) {
  const RunSettings limited{.reader_grace = seconds{5}};
  const std::string stopped = "because --reader-grace has passed";
  expect_plays({
      {"no limit by default", {short_script, reader.ending_at(seconds{99})}, {}, "99s success", {"`setsid -f`"}},
      {"in time", {short_script, reader.ending_at(seconds{5})}, {}, "5s success", {}, limited},
      {"too slow",
       {short_script, reader, child(15, 12)},
       {},
       "6s TERM 12, 6s TERM 15, 6s release 1",
       {stopped},
       limited},
      {"deaf",
       {short_script, reader.stopping_in(never)},
       {},
       "6s TERM 12, 16s KILL 12, 16s release 1",
       {stopped, "killing process 12"},
       limited},
      {"a stray keeps its own grace",
       {short_script, reader, background},
       {},
       "1s TERM 12, 3s TERM 11, 3s release 1",
       {stopped, "outlived"},
       {.reader_grace = seconds{0}}},
      {"another exit code stays",
       {script, reader.with(&WorkProcess::group, 12).with(&WorkProcess::is_in_command_group, false)},
       {{seconds{1}, Cause::sigterm}},
       "1s TERM 10, 6s TERM 12, 6s release 143",
       {stopped},
       limited},
  });
}

TEST(RunMachine, says_when_it_cannot_inspect_a_leftover) {
  expect_plays({
      {"hidden descriptors",
       {short_script, background, child(15).piped({.are_hidden = true})},
       {},
       "3s TERM 11, 3s TERM 15, 3s success",
       {"stopping process 11 (p), which outlived the command; wait",
        "stopping process 15 (p), which outlived the command; kondctl could not inspect"}},
      {"a mount hangs",
       {short_script, background.ending_at(seconds{30})},
       {},
       "30s success",
       {"a mount may"},
       {},
       false},
      {"and has a limit",
       {short_script, background},
       {},
       "21s TERM 11, 21s release 1",
       {"a mount may", "--reader-grace has passed"},
       {.reader_grace = seconds{20}},
       false},
      {"and delays no signal",
       {short_script, background},
       {{seconds{2}, Cause::sigterm}},
       "2s TERM 11, 2s release 0",
       {"may be incomplete"},
       {},
       false},
      {"nor a hand-over",
       {short_script, background},
       {{seconds{2}, Cause::hand_over}},
       "2s TERM 11, 2s release 125",
       {"leave", "stopping process 11"},
       {},
       false},
  });
}

TEST(RunMachine, stops_a_step_in_another_session_with_the_command) {
  const auto at_1s = [](Cause cause) { return std::vector<std::pair<Duration, Cause>>{{seconds{1}, cause}}; };
  const std::string stopped = "1s TERM 10, 3s TERM 40, 3s release 143";
  const std::string spared = "1s TERM 10, 1s release 143";
  const Actor kondctl_step = step.with(&WorkProcess::is_kondctl, true);
  expect_plays({
      {"SIGTERM", {script, step}, at_1s(Cause::sigterm), stopped, {"stopping process 40 (p) of the command"}},
      {"hand-over", {script, step}, at_1s(Cause::hand_over), "1s TERM 10, 1s TERM 40, 1s release 125", {"leave", "40"}},
      {"deletion", {script, step}, at_1s(Cause::deletion), "1s KILL 10, 1s KILL 40, 1s release 125", {"deleted", "40"}},
      {"it reads a pipe", {script, step.piped({.input = 77})}, at_1s(Cause::sigterm), stopped, {"40"}},
      {"it has three pipes", {script, step.piped(*build_server.process.pipes)}, at_1s(Cause::sigterm), stopped, {"40"}},
      {"three pipes in another group",
       {script, step.in_session(0).piped(*build_server.process.pipes)},
       at_1s(Cause::sigterm),
       stopped,
       {"40"}},
      {"an orphan in its session",
       {script, child(41, kondctl_pid, 40).in_session(40), step},
       at_1s(Cause::sigterm),
       "1s TERM 10, 3s TERM 41, 3s TERM 40, 3s release 143",
       {"41"}},
      {"a background job of a script",
       {script, step.with(&WorkProcess::ignores_interrupt, true)},
       at_1s(Cause::sigterm),
       stopped,
       {"40"}},
      {"a nested run",
       {script, kondctl_step, child(41, 40, 41).in_session(40).ending_at(seconds{3})},
       at_1s(Cause::hand_over),
       "1s TERM 10, 1s TERM 40, 1s TERM 41, 1s release 125",
       {"leave", "40", "41"}},
      {"the command exits by itself", {short_script, step}, {}, "1s success", {"left process 40 (p) running"}},
      {"its parent has exited", {script, daemon}, at_1s(Cause::sigterm), spared, {"left process 30 (p) running"}},
      {"the kondctl of an SDK", {script, kondctl_step}, at_1s(Cause::sigterm), spared},
      {"the daemon of a nested run",
       {script.with(&WorkProcess::is_kondctl, true), step},
       at_1s(Cause::sigterm),
       spared,
       {"left process 40"}},
  });
}

TEST(RunMachine, gives_no_second_signal_and_no_timer_to_a_process_that_was_asked_to_end) {
  const Actor program = background.stopping_in(seconds{30});
  const Actor job = background.with(&WorkProcess::ignores_interrupt, true);
  const auto at_1s = [](Cause cause) { return std::vector<std::pair<Duration, Cause>>{{seconds{1}, cause}}; };
  expect_plays({
      {"SIGTERM", {script, program}, at_1s(Cause::sigterm), "1s TERM 10, 1s TERM 11, 31s release 143", {"not yet"}},
      {"SIGINT", {script, program}, at_1s(Cause::sigint), "1s INT 10, 1s INT 11, 31s release 130", {"not yet"}},
      {"Ctrl-C", {script, program}, at_1s(Cause::ctrl_c), "1s INT 10, 1s INT 11, 31s release 130", {"not yet"}},
      {"ignores SIGINT", {script, job}, at_1s(Cause::sigint), "1s INT 10, 3s TERM 11, 3s release 130", {"outlived"}},
      {"SIGHUP may mean reload",
       {script, background.stopping_in(seconds{5})},
       at_1s(Cause::sighup),
       "1s HUP 10, 1s HUP 11, 3s TERM 11, 6s release 129",
       {"outlived"}},
      {"another group",
       {script, timeout},
       at_1s(Cause::sigterm),
       "1s TERM 10, 3s TERM 13, 3s release 143",
       {"outlived"}},
      {"single child",
       {script.stopping_in(seconds{20}), background.ending_at(seconds{20})},
       at_1s(Cause::sigterm),
       "1s TERM 10, 21s release 143",
       {},
       {.single_child = true}},
      {"a reader is stopped",
       {short_script, reader},
       {{seconds{5}, Cause::sigterm}},
       "5s TERM 12, 5s release 0",
       {"may be incomplete"}},
      {"only a stray is stopped", {short_script, background}, {{seconds{2}, Cause::sigterm}}, "2s TERM 11, 2s success"},
      {"the second SIGINT hurries",
       {short_script, reader.stopping_in(never)},
       {{seconds{2}, Cause::sigint}, {seconds{3}, Cause::sigint}},
       "2s INT 12, 3s INT 12, 5s KILL 12, 5s release 0",
       {"may be incomplete", "SIGINT again", "killing process 12"}},
  });
}

TEST(RunMachine, keeps_each_deadline_of_the_claim_for_all_processes) {
  const Actor deaf = background.stopping_in(never);
  const auto at_2s = [](Cause cause) { return std::vector<std::pair<Duration, Cause>>{{seconds{2}, cause}}; };
  expect_plays({
      {"has its grace below a script",
       {script, background.stopping_in(seconds{8})},
       at_2s(Cause::hand_over),
       "2s TERM 10, 2s TERM 11, 10s release 125",
       {"leave"}},
      {"and no more",
       {script.stopping_in(seconds{1}), deaf},
       at_2s(Cause::hand_over),
       "2s TERM 10, 2s TERM 11, 12s KILL 11, 12s release 125",
       {"leave", "killing process 11"}},
      {"after a passed-on SIGTERM",
       {script.stopping_in(seconds{5}), deaf},
       {{seconds{1}, Cause::sigterm}, {seconds{2}, Cause::hand_over}},
       "1s TERM 10, 1s TERM 11, 12s KILL 11, 12s release 125",
       {"leave", "killing process 11"}},
      {"another group does not linger",
       {script, timeout},
       at_2s(Cause::hand_over),
       "2s TERM 10, 2s TERM 13, 2s release 125",
       {"leave", "stopping process 13"}},
      {"a reader",
       {short_script, reader},
       at_2s(Cause::hand_over),
       "2s TERM 12, 2s release 125",
       {"leave", "stopping process 12"}},
      {"single child",
       {script.stopping_in(never), background},
       at_2s(Cause::hand_over),
       "2s TERM 10, 12s KILL 10, 12s KILL 11, 12s release 125",
       {"leave"},
       {.single_child = true}},
      {"lost",
       {script, background, timeout},
       at_2s(Cause::deletion),
       "2s KILL 10, 2s KILL 11, 2s KILL 13, 2s release 125",
       {"deleted", "killing process 13"}},
      {"lost with another user's process",
       {script, of_other_user},
       at_2s(Cause::deletion),
       "2s KILL 10, 3s exit 125",
       {"deleted", "continues without the claim in process 14 (p): kondctl has no permission"}},
      {"which is the first",
       {script.with(&WorkProcess::may_signal, false)},
       at_2s(Cause::deletion),
       "3s exit 125",
       {"deleted", "continues without the claim in process 10"}},
      {"it keeps the claim as long as it can",
       {script, of_other_user},
       at_2s(Cause::hand_over),
       "2s TERM 10, 32s exit 125",
       {"leave", "no permission to signal process 14", "continues without the claim"}},
  });
}

TEST(RunMachine, knows_by_the_time_that_the_guard_has_killed_a_reader) {
  const MonoTime start{seconds{1000}};
  const MonoTime end = start + seconds{60};
  RunMachine machine;
  std::ignore = machine.resume(HoldNotice{HoldNotice::State::granted, {end, end, end}, end}, start);
  std::ignore = machine.resume(CommandEnded{0, 0, {reader.process}}, start);
  EXPECT_EQ(std::get<ReleaseClaim>(machine.resume(ProcessesListed{}, end).actions.at(0)).code, 125);
}

TEST(WorkProcess, is_read_from_its_status_whatever_its_name) {
  const auto parsed = [](const char* state, int threads, int ignored) {
    WorkProcess process;
    parse_process_status(
        fmt::format("Name:\tState:\tZ\nState:\t{} (x)\nThreads:\t{}\nSigIgn:\t{:016x}\n", state, threads, ignored),
        process);
    EXPECT_EQ(process.name, "State:\tZ");
    return std::tuple(process.is_zombie, process.ignores_interrupt);
  };
  EXPECT_EQ(parsed("S", 1, 0x1002), std::tuple(false, true));
  EXPECT_EQ(parsed("Z", 1, 0x1c), std::tuple(true, false));
  EXPECT_EQ(parsed("Z", 2, 0x10), std::tuple(false, false));
}

TEST(ProcessOrigin, is_read_from_its_stat_whatever_its_name) {
  const auto parsed = [](const char* state) {
    return parse_process_origin(
        fmt::format("7 (a) Z 1 (b) {} 3 7 7 0 -1 4194304 85 0 0 0 0 0 0 0 20 0 1 0 555 2 1\n", state));
  };
  EXPECT_EQ(parsed("S"), (ProcessOrigin{.pid = 7, .parent = 3, .started = 555}));
  EXPECT_FALSE(parsed("Z"));
  EXPECT_FALSE(parse_process_origin("7 (sh) S 3 7"));
}

TEST(WorkProcess, is_named_in_a_list_of_bounded_length) {
  EXPECT_EQ(describe(WorkProcesses{{.pid = -5}}), "process group 5");
  EXPECT_THAT(describe(WorkProcesses(25, reader.process)), testing::EndsWith(", 12 (p) and 5 more"));
}

}  // namespace
}  // namespace konductor::kondctl::test::play
