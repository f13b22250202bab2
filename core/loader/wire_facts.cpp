#include "core/loader/wire_facts.hpp"

#include <nlohmann/json.hpp>

namespace konductor::core {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Usage, is_stated, limit, used, summary)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Availability, answer, message, since)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Blockers, claim, behind, is_cut, until)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Dependency, progress, group, type, ns, name, label_selector, owner, title, message,
                                   needs_no_run)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Facts, usage, availability, blocked, dependencies, changes_at)

std::string write_facts(const Result<Facts>& facts) {
  using nlohmann::json;
  const json answer =
      facts ? json(*facts) : json{{"error", facts.error().detail}, {"is_invalid", facts.error().code == Errc::invalid}};
  return answer.dump(-1, ' ', false, json::error_handler_t::replace);
}

Result<Facts> read_facts(std::string_view bytes) try {
  const auto answer = nlohmann::json::parse(bytes);
  if (!answer.contains("error")) return answer.get<Facts>();
  return Error{answer.at("is_invalid").get<bool>() ? Errc::invalid : Errc::plugin_incompatible,
               answer.at("error").get<std::string>()};
} catch (const nlohmann::json::exception&) {
  return Error{Errc::plugin_incompatible, "has damaged the memory of its process"};
}

}  // namespace konductor::core
