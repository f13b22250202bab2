#pragma once

#include "kube/values/resource.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <string_view>

namespace konductor::kube {

enum class Method { get, post, patch, put, delete_ };

std::string_view to_string(Method method) noexcept;

/// An HTTP request as a value. The sender adds host, credentials and a deadline.
struct Request {
  Method method = Method::get;
  std::string target;        // path and query, already percent-encoded
  std::string body;          // empty: none
  std::string content_type;  // type of the body
  std::string accept = "application/json";
  auto operator<=>(const Request&) const = default;
};

struct ListOptions {
  std::string field_selector;
  std::string label_selector;
  int limit = 500;               // page size; 0: everything at once
  std::string continue_token;    // metadata.continue of the previous page
  std::string resource_version;  // empty: a consistent read
  bool metadata_only = false;    // ask for PartialObjectMetadata
};

struct WatchOptions {
  std::string field_selector;
  std::string label_selector;
  std::string resource_version;  // the watch starts after this one
  int timeout_s = 290;           // the server ends the stream after this time
  bool metadata_only = false;
};

/// The server refuses a delete if the object no longer has these values. An empty field is not checked.
struct Preconditions {
  std::string uid;
  std::string resource_version;
};

Request get(const Resource& resource, const NamespacedName& object);
Request get_metadata(const Resource& resource, const NamespacedName& object);
Request list(const Resource& resource, std::string_view ns, const ListOptions& options);
Request watch(const Resource& resource, std::string_view ns, const WatchOptions& options);
Request create(const Resource& resource, std::string_view ns, const nlohmann::json& object);
/// Makes the server refuse fields that its schema lacks, instead of dropping them. For a create or a patch.
Request strict(Request request);
/// Makes a JSON merge patch. Its body should have metadata.resourceVersion (compare-and-swap), and metadata.uid if the
/// object may have been created again.
Request merge_patch(const Resource& resource, const NamespacedName& object, const nlohmann::json& patch,
                    std::string_view subresource = {});
/// Makes a server-side apply with force, as field manager `manager`.
Request apply(const Resource& resource, const NamespacedName& object, const nlohmann::json& body,
              std::string_view manager);
Request delete_object(const Resource& resource, const NamespacedName& object, const Preconditions& preconditions);

/// Percent-encodes everything but unreserved characters (RFC 3986 2.3).
std::string percent_encode(std::string_view text);

}  // namespace konductor::kube
