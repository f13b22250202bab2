#include "kube/values/watch_event.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/response.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <optional>
#include <utility>

namespace konductor::kube {
namespace {

Error bad_line(std::string_view why, std::string_view line) {
  return {Errc::protocol_violation,
          fmt::format("the server sent a line in a watch stream that {}: {}", why, one_line(line, 120))};
}

std::optional<WatchEventType> type_of(std::string_view name) noexcept {
  if (name == "ADDED") return WatchEventType::added;
  if (name == "MODIFIED") return WatchEventType::modified;
  if (name == "DELETED") return WatchEventType::deleted;
  if (name == "BOOKMARK") return WatchEventType::bookmark;
  return std::nullopt;
}

}  // namespace

Result<WatchEvent> parse_watch_line(std::string_view line) {
  nlohmann::json event = parse_without_managed_fields(line);
  if (event.is_discarded()) return std::unexpected(bad_line("is not JSON", line));
  const nlohmann::json* object = find_field(event, "object");
  if (object == nullptr || !object->is_object()) return std::unexpected(bad_line("has no object", line));
  const std::string_view type_name = text_at(event, "type");
  if (type_name == "ERROR") return std::unexpected(error_of_status(*object, /*http_status=*/500, /*operation=*/{}));
  const std::optional<WatchEventType> type = type_of(type_name);
  if (!type) return std::unexpected(bad_line("has an unknown type", line));

  WatchEvent result;
  result.type = *type;
  result.object = std::make_shared<nlohmann::json>(std::move(event["object"]));
  result.resource_version = text_at(*result.object, "metadata.resourceVersion");
  return result;
}

}  // namespace konductor::kube
