#include "core/history/gzip.hpp"
#include "operator/history/kind_history.hpp"
#include "tests/unit/kondctl/history/logged.hpp"

#include <nlohmann/json.hpp>

#include <map>
#include <random>

namespace konductor::test {
namespace {

using core::HistoryEvent;
using engine::SeriesWriter;
using nlohmann::json;
using testing::ElementsAre;
using testing::IsEmpty;

kube::Now second(std::int64_t at) {
  return {kube::MonoTime{std::chrono::seconds{at}}, wall(at)};
}

/// The HistoryChunks of an API server.
struct Chunks {
  static kube::Response refusal(int status, const char* reason) {
    return {status, json{{"kind", "Status"}, {"reason", reason}, {"details", {{"name", "x"}}}}.dump(), 0, ""};
  }

  kube::Response respond(const kube::Request& request) {
    ++requests[request.method];
    if (request.method == refused) return refusal(403, "Forbidden");
    if (request.target.contains('?') && request.method == kube::Method::get) return list(request.target);
    const json body = json::parse(request.body, nullptr, false);
    const bool creates = request.method == kube::Method::post;
    const std::string name =
        creates ? body["metadata"]["name"].get<std::string>() : request.target.substr(request.target.rfind('/') + 1);
    if (objects.contains(name) == creates) return creates ? refusal(409, "AlreadyExists") : refusal(404, "NotFound");
    if (request.method == kube::Method::get) return {200, objects[name].dump(), 0, ""};
    if (request.method == kube::Method::delete_) return {200, objects.extract(name).mapped().dump(), 0, ""};
    json& object = objects[name];
    if (!creates && body["metadata"]["resourceVersion"] != object["metadata"]["resourceVersion"])
      return refusal(409, "Conflict");
    object.merge_patch(body);
    object["metadata"]["resourceVersion"] = std::to_string(++version);
    return {200, json{{"metadata", object["metadata"]}}.dump(), 0, ""};
  }

  [[nodiscard]] kube::Response list(const std::string& target) const {
    json items = json::array();
    for (const auto& [name, object] : objects)
      if ((target + "&").contains("%3D" + object["metadata"]["labels"].value(core::series_label, "none") + "&"))
        items.push_back({{"metadata", object["metadata"]}});
    return {200, json{{"items", items}}.dump(), 0, ""};
  }

  /// Returns how many requests have failed.
  int serve(SeriesWriter& writer, std::int64_t at) {
    int failures = 0;
    while (const auto request = writer.next(second(at).mono))
      if (!writer.on_response(respond(*request), second(at).mono)) ++failures;
    return failures;
  }

  [[nodiscard]] std::string lines(const std::string& series = "widgets") const {
    std::string all;
    for (const auto& [name, object] : objects)
      if (name.starts_with(series + "-")) all += core::lines_of_chunk(object).value_or("");
    return all;
  }

  std::map<std::string, json> objects;
  std::map<kube::Method, int> requests;
  std::optional<kube::Method> refused;
  int version = 0;
};

SeriesWriter writer_of_widgets(std::int64_t retained = 1000) {
  return SeriesWriter({"system", "widgets", core::Mode::granted, retained});
}

std::string grant_line(int number, std::size_t size) {
  const std::string start = R"({"konductorEvent":"granted","uid":")" + std::to_string(number);
  return start + std::string(size - start.size() - 3, 'x') + "\"}\n";
}

struct Leader {
  Leader(const std::string& name, Chunks& its_chunks, std::int64_t at)
      : history(widgets(), name, "system"), chunks(its_chunks) {
    pass(at);
  }
  void pass(std::int64_t to, std::vector<engine::HistoryEntry> entries = {}) {
    log += history.advance(std::move(entries), {true, true, true}, second(to));
    for (SeriesWriter& writer : history.writers()) chunks.serve(writer, to);
  }

  engine::KindHistory history;
  Chunks& chunks;
  std::string log;
};

engine::HistoryEntry denial(int number, std::int64_t at) {
  engine::HistoryEntry made{HistoryEvent::ended, wall(at), {}};
  core::append_fields(made.fields, {.object = "ns/w",
                                    .uid = std::to_string(number),
                                    .holder = R"(,"grantedAt":)" + std::string(900, 'x'),
                                    .end = "Denied"});
  return made;
}

TEST(Gzip, restores_each_text_and_refuses_damaged_or_large_input) {
  std::mt19937 random(1);  // NOLINT(bugprone-random-generator-seed, cert-msc*): the test must be repeatable
  std::string noise(core::chunk_text_bytes, ' ');
  for (char& byte : noise) byte = static_cast<char>(random());
  for (const std::string& text : {std::string(), std::string("a"), std::string(100'000, 'a'), noise})
    EXPECT_TRUE(core::gunzip(core::gzip(text), text.size()) == text) << text.size();
  const std::string text = grant_line(1, 100);
  const std::string packed = core::gzip(text);
  EXPECT_EQ(core::gunzip(packed, 99), std::nullopt);
  for (std::size_t at = 0; at < packed.size(); ++at) {
    std::string damaged = packed;
    damaged[at] = static_cast<char>(~damaged[at]);
    EXPECT_EQ(core::gunzip(damaged, 1000).value_or(text), text) << at;
    EXPECT_EQ(core::gunzip(packed.substr(0, at), 1000), std::nullopt) << at;
  }
}

TEST(SeriesWriter, writes_once_a_minute_when_a_chunk_is_full_and_at_shutdown) {
  Chunks chunks;
  SeriesWriter writer = writer_of_widgets();
  for (int at = 0; at < 150; ++at) {
    writer.add(grant_line(at, 100), second(at).mono);
    chunks.serve(writer, at);
  }
  EXPECT_EQ(chunks.version, 2);
  EXPECT_EQ(lines_of(chunks.lines()).size(), 122);
  for (int number = 150; number < 153; ++number) writer.add(grant_line(number, 100'000), second(150).mono);
  chunks.serve(writer, 150);
  EXPECT_EQ(lines_of(chunks.lines()).size(), 153);
  writer.add("a\n", second(151).mono);
  writer.stop(second(151).mono);
  chunks.serve(writer, 151);
  EXPECT_EQ(lines_of(chunks.lines()).size(), 154);
  EXPECT_EQ(chunks.objects.size(), 2);
  EXPECT_EQ(chunks.requests[kube::Method::get], 1);
  EXPECT_EQ(writer.wake_at(), std::nullopt);
}

TEST(SeriesWriter, two_replicas_share_a_chunk_and_overwrite_nothing) {
  Chunks chunks;
  std::array writers{writer_of_widgets(), writer_of_widgets()};
  std::string expected;
  for (int turn = 0; turn < 12; ++turn) {
    SeriesWriter& writer = writers.at(static_cast<std::size_t>(turn % 2));
    expected += grant_line(turn, 60'000);
    writer.add(grant_line(turn, 60'000), second(turn * 100L).mono);
    EXPECT_EQ(chunks.serve(writer, turn * 100L + 60), 0);
  }
  EXPECT_TRUE(chunks.lines() == expected);
  EXPECT_EQ(chunks.objects.size(), 3);
}

TEST(SeriesWriter, stores_a_line_once_after_a_lost_response) {
  Chunks chunks;
  SeriesWriter writer = writer_of_widgets();
  writer.add("a\n", second(0).mono);
  chunks.serve(writer, 60);
  writer.add("b\n", second(60).mono);
  chunks.respond(writer.next(second(120).mono).value());
  writer.add("c\n", second(120).mono);
  EXPECT_FALSE(writer.on_response(std::unexpected(Error{Errc::timeout, "lost"}), second(130).mono));
  EXPECT_EQ(writer.wake_at(), second(145).mono);
  chunks.serve(writer, 180);
  EXPECT_EQ(chunks.lines(), "a\nb\nc\n");
}

TEST(SeriesWriter, continues_after_its_newest_chunk_was_deleted_damaged_or_unlabelled) {
  using Change = void (*)(Chunks&);
  for (const Change change :
       std::initializer_list<Change>{[](Chunks& all) { all.objects.clear(); },
                                     [](Chunks& all) { all.objects.begin()->second["spec"]["lines"] = "?"; },
                                     [](Chunks& all) { all.objects.begin()->second["metadata"]["labels"].clear(); }}) {
    Chunks chunks;
    SeriesWriter writer = writer_of_widgets();
    writer.add("a\n", second(0).mono);
    chunks.serve(writer, 60);
    chunks.objects.begin()->second["metadata"]["resourceVersion"] = "changed";
    change(chunks);
    writer.add("b\n", second(60).mono);
    EXPECT_EQ(chunks.serve(writer, 120), 0);
    EXPECT_THAT(chunks.lines(), testing::EndsWith("b\n"));
  }
}

TEST(SeriesWriter, keeps_the_newest_lines_while_writes_fail_and_gives_up_at_shutdown) {
  Chunks chunks;
  chunks.refused = kube::Method::post;
  SeriesWriter writer = writer_of_widgets();
  for (int number = 0; number < 100; ++number) writer.add(grant_line(number, 100'000), second(0).mono);
  EXPECT_EQ(chunks.serve(writer, 0) + chunks.serve(writer, 14), 1);
  chunks.refused.reset();
  chunks.serve(writer, 15);
  EXPECT_EQ(lines_of(chunks.lines()).size(), SeriesWriter::max_pending_bytes / 100'000);
  EXPECT_TRUE(chunks.lines().ends_with(grant_line(99, 100'000)));
  chunks.refused = kube::Method::patch;
  writer.add("a\n", second(20).mono);
  writer.stop(second(20).mono);
  EXPECT_EQ(chunks.serve(writer, 20), 1);
  EXPECT_EQ(writer.wake_at(), std::nullopt);
}

TEST(SeriesWriter, writes_although_deletes_fail) {
  Chunks chunks;
  chunks.refused = kube::Method::delete_;
  SeriesWriter writer = writer_of_widgets(2);
  for (int number = 0; number < 12; ++number) {
    writer.add(grant_line(number, 100'000), second(number * 100L).mono);
    chunks.serve(writer, number * 100L + 60);
  }
  EXPECT_TRUE(chunks.lines().ends_with(grant_line(11, 100'000)));
  chunks.refused.reset();
  writer.add("a\n", second(1900).mono);
  chunks.serve(writer, 2000);
  EXPECT_EQ(chunks.objects.size(), 2);
}

TEST(SeriesWriter, bounds_the_number_of_chunks_whatever_they_count) {
  Chunks chunks;
  for (std::size_t number = 1; number <= SeriesWriter::max_chunks + 5; ++number) {
    const std::string name = "widgets-" + std::to_string(100'000 + number);
    chunks.objects[name]["metadata"] = {{"name", name}, {"labels", {{core::series_label, "widgets"}}}};
  }
  SeriesWriter writer = writer_of_widgets();
  writer.add("a\n", second(0).mono);
  chunks.serve(writer, 60);
  EXPECT_EQ(chunks.objects.size(), SeriesWriter::max_chunks);
  EXPECT_EQ(chunks.lines(), "a\n");
}

TEST(StoredHistory, keeps_the_last_20000_grants_without_a_gap_after_a_flood_of_denials) {
  Chunks chunks;
  Leader leader("a", chunks, 100);
  constexpr int grants = 22'000;
  for (int number = 0; number < grants; ++number) {
    const std::int64_t at = 200 + number / 100;
    const std::string holder = std::to_string(number);
    leader.pass(at, {entry(HistoryEvent::granted, holder, at, at), entry(HistoryEvent::ended, holder, at, at)});
  }
  for (int number = 0; number < 7'000; ++number) leader.pass(500, {denial(number, 500)});
  leader.pass(600, {entry(HistoryEvent::granted, "last", 600, 600)});
  leader.pass(660);
  const auto answer = Reading{}.of(chunks.lines());
  EXPECT_THAT(answer.rows.size(), testing::AllOf(testing::Ge(20'000), testing::Lt(21'000)));
  EXPECT_EQ(answer.rows.back().line.holder, "last");
  EXPECT_THAT(answer.covered.value().gaps, IsEmpty());
  EXPECT_THAT(lines_of(chunks.lines("widgets.ungranted")).size(),
              testing::AllOf(testing::Ge(5'000), testing::Lt(5'600)));
}

TEST(StoredHistory, joins_the_log_wherever_the_log_was_rotated) {
  Chunks chunks;
  Leader leader("a", chunks, 100);
  leader.pass(160);
  const Reading live{.present = {wall(400), {}, {}}, .is_live = true};
  EXPECT_TRUE(live.of(chunks.lines() + leader.log).is_complete());
  leader.pass(170, {entry(HistoryEvent::granted, "ann", 170, 170)});
  leader.pass(230);
  leader.pass(240, {entry(HistoryEvent::granted, "bob", 240, 240)});
  const auto rotated_before = [&](const char* holder) {
    return live.of(chunks.lines() + leader.log.substr(leader.log.rfind('{', leader.log.find(holder))));
  };
  EXPECT_TRUE(rotated_before("ann").is_complete());
  EXPECT_THAT(holders_in(rotated_before("ann")), ElementsAre("ann", "bob"));
  EXPECT_EQ(rotated_before("bob").covered.value().gaps.size(), 1);
}

TEST(StoredHistory, names_a_series_for_each_kind_that_fits_into_a_label) {
  core::KindDeclaration kind = widgets();
  EXPECT_EQ(core::series_name(kind, core::HistorySeries::main), "widgets");
  kind.group = "example.com";
  EXPECT_THAT(core::series_name(kind, core::HistorySeries::main), testing::MatchesRegex("widgets-[0-9a-f]{8}"));
  kind.names.plural.assign(63, 'w');
  EXPECT_LE(core::series_name(kind, core::HistorySeries::ungranted).size(), 63);
}

}  // namespace
}  // namespace konductor::test
