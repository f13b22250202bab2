#pragma once

#include <span>
#include <string>
#include <string_view>

/// Users sometimes give the content of a file where its path belongs, most often from a secret of a CI system. An error
/// must not repeat such a value. These functions only guess, so call them after the value has failed as a path.
namespace konductor::kube {

/// The error for such a value. Put the name of the flag, variable or field before it.
inline constexpr std::string_view content_is_no_path =
    "the value looks like the content of a file, not like a path, so it is not shown. Write the content to a file, and "
    "give the path of that file";

/// Returns whether `path` looks like YAML, JSON, PEM, base64 or a JWT. A directory may stand before the content.
[[nodiscard]] bool looks_like_content(std::string_view path);

/// Returns whether the last part of `path` looks like a bearer token. File names with a hash in them do so too.
[[nodiscard]] bool looks_like_token(std::string_view path);

/// Returns whether `args` give --kubeconfig a file's content. Without quotes, a shell splits it into many arguments.
[[nodiscard]] bool has_kubeconfig_content(std::span<const std::string> args);

}  // namespace konductor::kube
