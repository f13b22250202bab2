#include "kube/config/pasted_content.hpp"

#include <algorithm>
#include <array>
#include <cstddef>

namespace konductor::kube {

namespace {

constexpr std::string_view decimal_digits = "0123456789";
constexpr std::string_view base64_alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
constexpr std::string_view letters_and_digits = base64_alphabet.substr(0, 62);

/// Without a slash, npos + 1 is 0, so the result is the whole path.
std::string_view file_name_in(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

/// Returns whether `text` has `length` or more characters of `alphabet` in a row, with a digit among them.
bool has_random_run(std::string_view text, std::string_view alphabet, std::size_t length) {
  while (!text.empty()) {
    const std::string_view run = text.substr(0, text.find_first_not_of(alphabet));
    if (run.size() >= length && run.find_first_of(decimal_digits) != std::string_view::npos) return true;
    text.remove_prefix(std::min(run.size() + 1, text.size()));
  }
  return false;
}

}  // namespace

bool looks_like_content(std::string_view path) {
  // A trailing line break is more likely a typo in a real path, which the error has to show.
  path = path.substr(0, path.find_last_not_of("\r\n") + 1);
  // Lines, YAML, JSON, PEM, and the base64 of "-----BEGIN" and of "apiVersion".
  constexpr std::array<std::string_view, 6> markers{"\n", ": ", "\":", "-----BEGIN", "LS0tLS1CRUdJT", "YXBpVmVyc2lvb"};
  const auto is_in_path = [path](std::string_view marker) { return path.contains(marker); };
  const bool is_jwt = file_name_in(path).starts_with("eyJ");  // the base64 of {"
  // The slash is a character of base64, so this length must exceed that of usual paths.
  constexpr std::size_t min_base64_length = 200;
  return std::ranges::any_of(markers, is_in_path) || is_jwt || has_random_run(path, base64_alphabet, min_base64_length);
}

bool looks_like_token(std::string_view path) {
  constexpr std::size_t min_secret_length = 16;  // the secret part of a bootstrap token
  return has_random_run(file_name_in(path), letters_and_digits, min_secret_length);
}

bool has_kubeconfig_content(std::span<const std::string> args) {
  constexpr std::string_view flag_prefix = "--kubeconfig=";
  for (std::size_t i = 0; i < args.size() && args[i] != "--"; ++i) {
    std::string_view value;
    if (args[i].starts_with(flag_prefix)) value = std::string_view(args[i]).substr(flag_prefix.size());
    if (args[i] == "--kubeconfig" && i + 1 < args.size()) value = args[i + 1];
    // If the shell has split the content, the value is only the first word of the YAML or JSON.
    const bool starts_document = value.ends_with(':') || value == "{" || value == "---" || value.starts_with('#');
    if (starts_document || looks_like_content(value)) return true;
  }
  return false;
}

}  // namespace konductor::kube
