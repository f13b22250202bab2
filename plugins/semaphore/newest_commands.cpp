#include "semaphore/newest_commands.hpp"

#include <konductor/json.hpp>

#include <algorithm>

namespace konductor::semaphore {
namespace {

/// FNV-1a, folded to the 53 bits that survive a backup by a tool whose numbers are doubles.
std::int64_t digest_of(std::string_view ns, std::string_view key) {
  std::uint64_t hash = 0xCBF29CE484222325U;
  for (const std::string_view part : {ns, std::string_view("/"), key})
    for (const char byte : part) hash = (hash ^ static_cast<unsigned char>(byte)) * 0x100000001B3U;
  return static_cast<std::int64_t>((hash ^ (hash >> 53U)) % (std::uint64_t{1} << 53U));
}

}  // namespace

std::optional<NewestCommands> NewestCommands::parse(std::string_view state) {
  const auto object = plugin::JsonObject::parse(state);
  if (!object) return std::nullopt;
  NewestCommands newest;
  if (object->raw("commandKeys").empty()) return newest;
  const auto digests = object->integers("commandKeys");
  const auto times = object->integers("commandTimes");
  if (!digests || !times || digests->size() != times->size()) return std::nullopt;
  for (std::size_t i = 0; i < digests->size(); ++i) newest.commands_.push_back({(*digests)[i], (*times)[i]});
  return newest;
}

std::string NewestCommands::to_json() const {
  using plugin::JsonWriter;
  std::vector<std::string> digests;
  std::vector<std::string> times;
  for (const Command& command : commands_) {
    digests.push_back(std::to_string(command.digest));
    times.push_back(std::to_string(command.created));
  }
  return JsonWriter()
      .json("commandKeys", JsonWriter::list(digests))
      .json("commandTimes", JsonWriter::list(times))
      .text();
}

bool NewestCommands::note(std::string_view ns, std::string_view key, WorkAge work) {
  if (work.is_workload() || key.empty()) return false;
  const Command granted{digest_of(ns, key), work.second()};
  const auto known = std::ranges::find(commands_, granted.digest, &Command::digest);
  if (known != commands_.end()) {
    if (known->created >= granted.created) return false;
    commands_.erase(known);
  }
  if (commands_.size() >= most_keys) commands_.erase(commands_.begin());
  commands_.push_back(granted);
  return true;
}

bool NewestCommands::overtake(std::string_view ns, std::string_view key, WorkAge work) const {
  if (!work.is_workload()) return false;
  const auto known = std::ranges::find(commands_, digest_of(ns, key), &Command::digest);
  return known != commands_.end() && known->created > work.second();
}

}  // namespace konductor::semaphore
