#pragma once

#include <nlohmann/json_fwd.hpp>

/// Parts of the schemas in a CRD. `kubectl explain` shows their descriptions.
namespace konductor::core::schema {

nlohmann::json text(const char* description, int max_length);
nlohmann::json date_time(const char* description);
nlohmann::json int64(const char* description);
nlohmann::json object(const char* description, nlohmann::json properties);
nlohmann::json object(const char* description, nlohmann::json properties, nlohmann::json required);
/// A list that is always replaced as a whole, with at most `max_items` items.
nlohmann::json atomic_list(const char* description, int max_items, nlohmann::json items);

}  // namespace konductor::core::schema
