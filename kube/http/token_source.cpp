#include "kube/http/token_source.hpp"

#include "kube/config/pasted_content.hpp"
#include "kube/os/environment.hpp"
#include "kube/values/text.hpp"

#include <fmt/format.h>
#include <utility>

namespace konductor::kube {

TokenSource::TokenSource(std::string token, std::string file, ReadFile read_file)
    : token_(std::move(token)), file_(std::move(file)), read_file_(std::move(read_file)) {}

Result<void> TokenSource::read(MonoTime now) {
  auto text = read_file_(file_);
  if (!text && (looks_like_content(file_) || looks_like_token(file_))) {
    return std::unexpected(
        Error{Errc::bad_config,
              "tokenFile: the file cannot be read. Its name looks like a token, so it is not shown. Put a token "
              "into the field token of the kubeconfig"});
  }
  if (!text) return std::unexpected(Error{Errc::bad_config, "token: " + text.error().detail});
  std::string token(trimmed(*text));
  if (token.empty()) return std::unexpected(Error{Errc::bad_config, fmt::format("token: {} is empty", file_)});
  token_ = std::move(token);
  read_at_ = now;
  was_read_ = true;
  return {};
}

Result<std::string> TokenSource::authorization(MonoTime now) {
  const bool is_stale = !was_read_ || now - read_at_ >= max_credential_age;
  if (!file_.empty() && is_stale) {
    const auto done = read(now);
    if (!done && token_.empty()) return std::unexpected(done.error());
  }
  return token_.empty() ? std::string() : "Bearer " + token_;
}

bool TokenSource::renew(const std::string& authorization, MonoTime now) {
  if (file_.empty() || !read(now)) return false;
  return "Bearer " + token_ != authorization;
}

}  // namespace konductor::kube
