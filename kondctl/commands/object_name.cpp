#include "kondctl/commands/object_name.hpp"

#include "kube/values/text.hpp"

#include <cstddef>
#include <fmt/format.h>
#include <string>

namespace konductor::kondctl {
namespace {

Error invalid_name(const std::string& what, std::string_view text, const std::string& why) {
  return {Errc::bad_config, fmt::format("{} {} is invalid: {}", what, kube::quoted(text), why)};
}

}  // namespace

Result<kube::NamespacedName> parse_object_name(std::string_view text) {
  const std::size_t slash = text.find('/');
  const std::string_view ns = slash == std::string_view::npos ? std::string_view{} : text.substr(0, slash);
  const std::string_view name = slash == std::string_view::npos ? text : text.substr(slash + 1);
  const bool has_parts = !name.empty() && slash != 0 && !name.contains('/');
  if (slash != std::string_view::npos && !has_parts)
    return std::unexpected(invalid_name("the name", text, "write NAME, or NAMESPACE/NAME for another namespace"));
  if (const auto problem = kube::find_dns_label_problem(name))
    return std::unexpected(invalid_name("the name", name, *problem));
  if (!ns.empty()) {
    if (const auto problem = kube::find_dns_label_problem(ns))
      return std::unexpected(invalid_name("the namespace", ns, *problem));
  }
  return kube::NamespacedName{std::string(ns), std::string(name)};
}

Result<kube::NamespacedName> parse_claim_name(std::string_view text) {
  const std::size_t slash = text.find('/');
  const std::string_view name = slash == std::string_view::npos ? text : text.substr(slash + 1);
  if (!kube::is_dns_subdomain(name))
    return std::unexpected(
        invalid_name("the claim", text, "a name has at most 253 lower-case letters, digits, '-' and '.'"));
  if (slash == std::string_view::npos) return kube::NamespacedName{{}, std::string(name)};
  const std::string_view ns = text.substr(0, slash);
  if (const auto problem = kube::find_dns_label_problem(ns))
    return std::unexpected(invalid_name("the namespace", ns, *problem));
  return kube::NamespacedName{std::string(ns), std::string(name)};
}

}  // namespace konductor::kondctl
