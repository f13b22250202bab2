#include "gate/keys.hpp"

#include <konductor/text.hpp>

#include <algorithm>
#include <cctype>

namespace konductor::gate {
namespace {

bool is_of_core_type(const Condition& condition, std::string_view names) {
  // The user may have written the type as "secret", "secret.v1" or "secret.v1.".
  std::string_view suffix = condition.kind;
  const bool is_named = is_one_of(names, plugin::take_until('.', suffix));
  return is_named && condition.group.empty() && (suffix.empty() || is_one_of("v1 v1.", suffix));
}

bool is_of_a_secret(const Condition& condition) {
  return is_of_core_type(condition, "secret secrets");
}

bool is_key_character(unsigned char c) {
  return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '_' || c == '/';
}

/// Rewrites {.MAP.a.b} to {.MAP['a.b']}.
void join_key(std::string_view map, bool may_begin_with_dot, std::string& path) {
  const std::string start = "{." + std::string(map) + ".";
  if (!path.starts_with(start) || !path.ends_with('}')) return;
  const std::string key = path.substr(start.size(), path.size() - start.size() - 1);
  if (!key.contains('.') || !std::ranges::all_of(key, is_key_character)) return;
  if (may_begin_with_dot || !key.starts_with('.')) path = "{." + std::string(map) + "['" + key + "']}";
}

}  // namespace

void join_dotted_keys(Condition& condition) {
  const bool is_secret = is_of_a_secret(condition);
  const bool has_data = is_secret || is_of_core_type(condition, "configmap configmaps cm");
  const auto join = [&](std::string& path) {
    join_key("metadata.labels", /*may_begin_with_dot=*/false, path);
    join_key("metadata.annotations", /*may_begin_with_dot=*/false, path);
    if (!has_data) return;
    join_key("data", is_secret, path);  // a Secret's key may begin with a dot: .dockerconfigjson
    join_key("binaryData", /*may_begin_with_dot=*/false, path);
  };
  join(condition.check.path);
  for (Check& failure : condition.fail_on) join(failure.path);
}

void refuse_secret_values(Condition& condition) {
  if (!is_of_a_secret(condition)) return;
  std::optional<std::string> path;  // for the new `text`, which must not quote a compared value
  const auto refuse = [&](const Check& check) {
    if (check.target != Check::Target::field) return;
    const std::string plain = check.plain_path() + ".";
    // These fields have no secret values.
    if (plain.starts_with(".metadata.") || plain == ".type." || plain == ".immutable.") return;
    const bool tests_existence = check.op == "Exists" || check.op == "DoesNotExist";
    const bool tests_not_empty = check.op == "!=" && check.value.empty();
    const bool compares = !tests_existence && !tests_not_empty;
    if (compares) {
      condition.error = "a Gate compares no value of a Secret: write the path alone, to wait until that key is filled";
    } else if (plain.starts_with(".stringData.")) {
      condition.error = "the API server stores stringData as data: write {.data.KEY}";
    }
    if (compares || !path) path = check.path;
  };
  refuse(condition.check);
  std::ranges::for_each(condition.fail_on, refuse);
  if (condition.error && path) condition.text = condition.kind + prefixed("/", condition.full_name()) + ":" + *path;
}

}  // namespace konductor::gate
