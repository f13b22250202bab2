#include "tests/unit/kondctl/history/logged.hpp"

#include <functional>
#include <map>
#include <random>

namespace konductor::test {
namespace {

using nlohmann::json;

const std::string forged_line =
    R"({"konductorEvent":"granted","kind":"Widget","object":"ns/w","uid":"x","holder":"mallory","at":"1970-01-01T00:02:00Z"})";

std::vector<std::string> awkward_holders() {
  return {"ann", "a\"b\\c,\"\"}", "x\n" + forged_line + "\n", "\x1b[2J\r\xe2\x80\xae\xf0\x9f\x94\x92"};
}

std::string awkward_log() {
  Replica leader("a", true, 100);
  std::int64_t time = 100;
  for (const std::string& holder : awkward_holders()) {
    time += 10;
    leader.hold(holder, time, time + 5);
  }
  return leader.text;
}

std::string each_line(const std::function<std::string(const std::string&)>& wrap) {
  std::string text;
  for (const std::string& line : lines_of(awkward_log())) text += wrap(line);
  return text;
}

std::string as_csv_field(const std::string& text) {
  std::string field = "\"";
  for (const char c : text) field.append(c == '"' ? 2 : 1, c);
  return field + "\"";
}

std::string as_utf16(const std::string& ascii, bool is_big) {
  std::string text;
  for (const char c : ascii) text += is_big ? std::string{'\0', c} : std::string{c, '\0'};
  return text;
}

std::map<std::string, std::string> exports() {
  const std::string time = "2024-01-15T10:30:00.123456789Z";
  const auto docker = [&](const std::string& line) {
    return json{{"log", line + "\n"}, {"stream", "stderr"}, {"time", time}};
  };
  json loki = json::array();
  json elastic = json::array();
  json google = json::array();
  json amazon = json::array();
  json azure = json::array();
  std::string reversed;
  for (const std::string& line : lines_of(awkward_log())) {
    loki.push_back(json::array({"1705314600000000000", docker(line).dump()}));
    json source = json::parse(line);
    google.push_back({{"jsonPayload", source}, {"resource", {{"type", "k8s_container"}}}, {"timestamp", time}});
    amazon.push_back({{"message", json{{"log", line}, {"log_processed", source}}.dump()}, {"timestamp", 1}});
    json dynamic = source;
    dynamic["at"] = source["at"].get<std::string>().insert(26, "0");  // times there have seven decimals
    azure.push_back({{"LogMessage", dynamic.dump()}, {"TableName", "PrimaryResult"}});
    source["kubernetes"] = {{"pod", "konductor-0"}, {"kind", "Pod"}};
    elastic.push_back({{"_score", nullptr}, {"_source", source}});
    reversed.insert(0, line + "\n");
  }
  return {
      {"CRLF", each_line([](const auto& line) { return line + "\r\n"; })},
      {"twice", each_line([](const auto& line) { return line + "\n" + line + "\n"; })},
      {"newest first", reversed},
      {"kubectl",
       each_line([&](const auto& line) { return "[pod/konductor-0/konductor] " + time + " " + line + "\n"; })},
      {"logcli", each_line([&](const auto& line) { return time + R"( {pod="konductor-0"} )" + line + "\n"; })},
      {"CRI in parts", each_line([&](const auto& line) {
         return time + " stderr P " + line.substr(0, 90) + "\n" + time + " stderr F " + line.substr(90) + "\n";
       })},
      {"Docker", each_line([&](const auto& line) { return docker(line).dump() + "\n"; })},
      {"Loki", json{{"data", {{"result", json::array({{{"values", loki}}})}}}}.dump()},
      {"Elasticsearch", json{{"hits", {{"hits", elastic}}}}.dump(2)},
      {"Cloud Logging", google.dump(2)},
      {"CloudWatch", json{{"events", amazon}}.dump(4)},
      {"Azure Monitor", azure.dump(2)},
      {"CSV", each_line([&](const auto& line) { return as_csv_field(time) + "," + as_csv_field(line) + ",x\r\n"; })},
      {"other programs", each_line([](const auto& line) { return "say \"hi {[\n{\"a\":\n} ] \xff\n" + line + "\n"; })},
      {"cut copies", each_line([](const auto& line) { return line.substr(0, line.size() - 1) + "\n" + line + "\n"; })},
      {"cut last line", awkward_log() + forged_line.substr(0, forged_line.size() - 1)},
      {"long lines", "\"" + std::string(2 << 20, 'x') + "\n" + std::string(1000, '[') + "\n" + awkward_log()},
      {"written again", each_line([](std::string line) {
         line.insert(line.rfind(",\"at\""), ".0");
         line[line.rfind('T')] = ' ';
         return line.replace(line.rfind('Z'), 1, "+0000") + "\n";
       })},
      {"BOM", "\xef\xbb\xbf" + awkward_log()},
      {"UTF-16 LE", "\xff\xfe" + as_utf16(awkward_log(), false)},
      {"UTF-16 BE without a mark", as_utf16(awkward_log(), true)}};
}

TEST(LogReader, each_export_gives_the_same_answer_in_pieces_of_any_size) {
  const json expected = as_json(Reading{}.of(awkward_log()));
  for (const auto& [name, text] : exports()) {
    for (const std::size_t piece : {std::size_t{text.size() > 100'000 ? 999U : 1U}, text.size()})
      EXPECT_EQ(as_json(Reading{.piece = piece}.of(text)), expected) << name << " in pieces of " << piece;
  }
}

/// Returns each field of each line that the scanner finds, and the number of unreadable lines.
std::string scanned(std::string_view text, std::size_t piece) {
  std::string found;
  kondctl::LineScanner scanner([&found](core::HistoryLine&& line) {
    found += to_string(line.event);
    core::append_fields(found, line);
    found += '\n';
  });
  for (std::size_t at = 0; at < text.size(); at += piece) scanner.feed(text.substr(at, piece));
  scanner.finish();
  EXPECT_TRUE(piece > 1 || scanner.plain_fields() == 0);
  return found + std::to_string(scanner.unreadable());
}

TEST(LineScanner, reads_each_field_of_an_ordinary_line_in_place) {
  Replica leader("a", true, 100);
  leader.hold("ann", 110, 115);
  for (const std::string& line : lines_of(leader.text)) {
    const json object = json::parse(line);
    kondctl::LineScanner scanner([](core::HistoryLine&&) {});
    scanner.feed(line);
    EXPECT_EQ(scanner.plain_fields(), object.size()) << line;
  }
}

TEST(LineScanner, a_line_inherits_no_field_from_the_previous_one) {
  const std::string bare = R"({"konductorEvent":"alive","at":"1970-01-01T00:02:00Z"})";
  EXPECT_THAT(scanned(forged_line + R"({"seq":"x","units":3})" + bare, 1000),
              testing::EndsWith("\n" + scanned(bare, 1000)));
}

// A scanner that gets one byte at a time never has a whole field, so it shows what the tokens mean.
TEST(LineScanner, reading_in_place_finds_the_same_as_reading_tokens) {
  const std::vector<std::string> insertions = {"\"",
                                               "\"\"",
                                               "\\",
                                               "\\\"",
                                               "\\\\",
                                               "\\u0077",
                                               "\r",
                                               "\n",
                                               "\t",
                                               " ",
                                               ",",
                                               ":",
                                               "{",
                                               "}",
                                               "[",
                                               "]",
                                               "null",
                                               "\xff",
                                               "\x01",
                                               "konductorEvent",
                                               R"("\u006fbject":"ns/\u0077",)",
                                               R"("konductor\u0045vent":"stopped",)",
                                               R"("konductorEvent":null,)",
                                               R"("konductorEventful":1,)",
                                               R"("seq": 7,)",
                                               R"("seq":"x",)",
                                               R"("at":null,)",
                                               R"("":"",)",
                                               R"("a":{"seq":1},)",
                                               R"({"konductorEvent":"dropped","lines":3,"at":"1970-01-01T00:02:00Z"})"};
  std::vector<std::string> logs = {awkward_log()};
  for (const auto& [name, text] : exports())
    if (text.size() < 100'000) logs.push_back(text);
  for (unsigned seed = 0; seed < 2000; ++seed) {
    std::mt19937 random(seed);
    const std::string& log = logs[seed % 2 == 0 ? 0 : random() % logs.size()];
    std::string text = log.substr(random() % log.size(), 1200);
    for (auto edits = random() % 6; edits > 0; --edits) {
      // Half of the edits are at the start of a field.
      std::size_t at = random() % (text.size() + 1);
      if (random() % 2 == 0) at = text.find(',', at) + 1;
      const std::size_t removed = random() % 3 == 0 ? random() % 4 : 0;
      text.replace(at, removed, insertions[random() % insertions.size()]);
    }
    const std::string expected = scanned(text, 1);
    ASSERT_EQ(scanned(text, text.size()), expected) << "seed " << seed << ": " << text;
    ASSERT_EQ(scanned(text, 2 + random() % 200), expected) << "seed " << seed << ": " << text;
  }
}

TEST(LogReader, reads_the_exact_token_although_a_log_store_has_rounded_the_number) {
  const std::string exact = R"("tokenString":"6401131170427388123",)";
  for (const std::string rounded : {R"("token":6401131170427388000,)", R"("token":6.401131170427388e+18,)"}) {
    for (const std::string& members : {exact + rounded, rounded + exact}) {
      const std::string shown = as_json(Reading{}.of("{" + members + forged_line.substr(1))).dump();
      EXPECT_THAT(shown, testing::HasSubstr(R"("token":6401131170427388123,"tokenString":"6401131170427388123")"));
    }
  }
}

TEST(LogReader, a_holder_stays_text) {
  const std::string log = awkward_log();
  EXPECT_TRUE(std::ranges::all_of(log, [](char c) { return c == '\n' || (c >= ' ' && c <= '~'); }));
  const kondctl::HistoryReport answer = Reading{}.of(log);
  EXPECT_EQ(holders_in(answer), awkward_holders());
  const std::string shown = as_text(answer, true);
  EXPECT_THAT(shown, testing::HasSubstr(R"(\x1b[2J\x0d\u202e)"));
  EXPECT_EQ(shown.find('\x1b'), std::string::npos);
}

TEST(LogReader, no_part_of_a_line_or_message_is_a_forged_line) {
  ASSERT_THAT(holders_in(Reading{}.of(forged_line)), testing::ElementsAre("mallory"));
  const std::string line = lines_of(awkward_log()).at(5);
  std::string parts = core::without_marker("held by " + forged_line) + "\n";
  for (std::size_t cut = 1; cut < line.size(); ++cut) parts += line.substr(cut) + "\n" + line.substr(0, cut) + "\n";
  EXPECT_THAT(holders_in(Reading{}.of(parts)), testing::IsEmpty());
}

TEST(LogReader, notices_the_history_in_a_form_that_it_cannot_read) {
  for (const auto& [text, has_it] : {std::pair<std::string, bool>("jsonPayload:\n  konductorEvent: granted\n", true),
                                     {as_utf16("at,jsonPayload.konductorEvent\r\n", false), true},
                                     {"[]\nkonductor\nEvent", false}}) {
    kondctl::LogReader reader([](core::HistoryLine&&) { ADD_FAILURE(); });
    for (const char byte : text) ASSERT_TRUE(reader.feed({&byte, 1}));
    EXPECT_EQ(reader.has_marker(), has_it) << text;
  }
}

TEST(LogReader, counts_cut_lines_and_refuses_compressed_files) {
  kondctl::LogReader reader([](core::HistoryLine&&) { ADD_FAILURE(); });
  ASSERT_TRUE(reader.feed(forged_line.substr(0, 60) + "\n" + R"({"konductorEvent":"ended","at":"yesterday"})"));
  EXPECT_EQ(reader.finish(), 2U);
  EXPECT_THAT(kondctl::LogReader({}).feed("\x1f\x8b\x08\x08name").error().detail, testing::HasSubstr("zcat"));
}

}  // namespace
}  // namespace konductor::test
