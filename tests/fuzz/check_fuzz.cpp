#include "fuzz/fuzz.hpp"
#include "fuzz/semaphore_kind.hpp"
#include "kondctl/check/all_checks.hpp"

#include <nlohmann/json.hpp>

using namespace konductor;

/// One object, which the API server gives as its answer to each request of `kondctl check`.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto answer =
      std::make_shared<const nlohmann::json>(nlohmann::json::parse(fuzz::text_of(data, size), nullptr, false));
  if (!answer->is_object()) return 0;
  kondctl::Evidence seen;
  seen.kinds = {fuzz::semaphore_kind()};
  seen.version = seen.caller = seen.discovery = seen.crds = seen.policies = seen.bindings = seen.deployments = answer;
  for (const char* name : jobs::checked_roles) seen.roles.emplace(name, answer);
  for (const char* name : kondctl::controller_names) seen.elections.emplace(name, answer);
  seen.rules.policies = seen.rules.bindings = seen.rules.role = seen.rules.namespaces = answer;
  seen.reviews.emplace(jobs::Permission{}, answer);
  seen.objects.push_back({seen.kinds.front(), answer, answer});
  const kondctl::CheckLines lines = kondctl::evaluate_checks(seen);
  for (const auto& line : lines)
    fuzz::expect(line.status != kondctl::CheckStatus::failed || !line.fix.empty(), "a failure has a fix");
  fuzz::expect(!kondctl::report_text(lines, false).contains('\x1b'), "the report is safe for a terminal");
  return 0;
}
