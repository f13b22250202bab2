#include "tests/sim/scenario.hpp"

#include <array>
#include <charconv>
#include <system_error>
#include <vector>

namespace konductor::sim {
namespace {

constexpr std::array<std::string_view, static_cast<std::size_t>(Trouble::count)> names{
    "requests",        "watches",
    "crashes",         "shutdowns",
    "pauses",          "partitions",
    "two_leaders",     "clocks",
    "server_clock",    "compaction",
    "client_crashes",  "pods",
    "deletions",       "bad_spec",
    "recreation",      "limit",
    "access",          "deleted_namespaces",
    "server_restarts", "foreground_deletions",
    "quota_conflicts", "slow_deletes",
    "proxy_outages"};

std::vector<std::string_view> split(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const std::size_t end = text.find(separator);
    parts.push_back(text.substr(0, end));
    text = end == std::string_view::npos ? std::string_view{} : text.substr(end + 1);
  }
  return parts;
}

template <class Number>
bool read_number(std::string_view text, Number& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size();
}

bool read_flag(std::string_view text, bool& flag) {
  flag = text == "1";
  return flag || text == "0";
}

bool read_without(std::string_view text, Scenario& scenario) {
  for (const std::string_view part : split(text, '+')) {
    std::size_t i = 0;
    while (i < names.size() && names.at(i) != part) ++i;
    if (i == names.size()) return false;
    scenario.forgo(static_cast<Trouble>(i));
  }
  return true;
}

bool read_pair(std::string_view key, std::string_view value, Scenario& scenario) {
  if (key == "operators") return read_number(value, scenario.operators);
  if (key == "clients") return read_number(value, scenario.clients);
  if (key == "limit") return read_number(value, scenario.limit);
  if (key == "most_units") return read_number(value, scenario.most_units);
  if (key == "recreate") return read_flag(value, scenario.recreate);
  if (key == "change_limit") return read_flag(value, scenario.change_limit);
  if (key == "pods") return read_flag(value, scenario.pods);
  if (key == "storm") return read_flag(value, scenario.storm);
  if (key == "lasting") return read_number(value, scenario.lasting);
  if (key == "namespaces") return read_number(value, scenario.namespaces);
  if (key == "kubernetes") return read_flag(value, scenario.kubernetes);
  if (key == "proxy") return read_flag(value, scenario.proxy);
  if (key == "large_versions") return read_flag(value, scenario.large_versions);
  if (key == "long_ttl") return read_flag(value, scenario.long_ttl);
  if (key == "faults") return read_flag(value, scenario.faults);
  if (key == "turbulent_s") return read_number(value, scenario.turbulent_s);
  if (key == "disturbances") return read_number(value, scenario.disturbances);
  return key == "without" && read_without(value, scenario);
}

}  // namespace

std::string_view to_string(Trouble trouble) {
  return names.at(static_cast<std::size_t>(trouble));
}

bool Scenario::allows(Trouble trouble) const {
  if ((without >> static_cast<unsigned>(trouble) & 1U) != 0) return false;
  // A primitive that is created again does not know whose Pods still work in a namespace that is being deleted
  // (docs/internals/grant-protocol.md, "If the primitive is created again").
  // And while the primitive is missing, waiting claims get the simulated operator's default TTL, which is not long.
  if (trouble == Trouble::recreation) return recreate && namespaces == 0 && !long_ttl;
  if (trouble == Trouble::limit) return change_limit;
  if (trouble == Trouble::access || trouble == Trouble::deleted_namespaces) return namespaces > 0;
  if (trouble == Trouble::proxy_outages) return proxy;
  if (trouble >= Trouble::server_restarts) return kubernetes;
  return faults || trouble == Trouble::deletions;
}

std::string to_text(const Scenario& scenario) {
  std::string text =
      "operators=" + std::to_string(scenario.operators) + ",clients=" + std::to_string(scenario.clients) +
      ",limit=" + std::to_string(scenario.limit) + ",most_units=" + std::to_string(scenario.most_units) +
      ",recreate=" + std::to_string(int{scenario.recreate}) +
      ",change_limit=" + std::to_string(int{scenario.change_limit}) + ",pods=" + std::to_string(int{scenario.pods}) +
      ",faults=" + std::to_string(int{scenario.faults}) + ",turbulent_s=" + std::to_string(scenario.turbulent_s) +
      ",disturbances=" + std::to_string(scenario.disturbances);
  if (scenario.storm) text += ",storm=1";
  if (scenario.lasting > 0) text += ",lasting=" + std::to_string(scenario.lasting);
  if (scenario.namespaces > 0) text += ",namespaces=" + std::to_string(scenario.namespaces);
  if (scenario.kubernetes) text += ",kubernetes=1";
  if (scenario.proxy) text += ",proxy=1";
  if (scenario.large_versions) text += ",large_versions=1";
  if (scenario.long_ttl) text += ",long_ttl=1";
  std::string without;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if ((scenario.without >> i & 1U) == 0) continue;
    without += (without.empty() ? "" : "+");
    without += names.at(i);
  }
  return without.empty() ? text : text + ",without=" + without;
}

std::optional<Scenario> scenario_of(std::string_view text) {
  Scenario scenario;
  for (const std::string_view pair : split(text, ',')) {
    const std::size_t equals = pair.find('=');
    if (equals == std::string_view::npos) return std::nullopt;
    if (!read_pair(pair.substr(0, equals), pair.substr(equals + 1), scenario)) return std::nullopt;
  }
  const bool sane =
      scenario.operators > 0 && scenario.clients > 0 && scenario.most_units > 0 && scenario.turbulent_s > 0;
  return sane ? std::optional{scenario} : std::nullopt;
}

}  // namespace konductor::sim
