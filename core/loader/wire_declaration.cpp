#include "core/loader/wire_declaration.hpp"

#include "core/loader/wire.hpp"

#include <boost/pfr/core.hpp>

#include <type_traits>
#include <utility>

// The encoding is a string that says why the plugin is refused. If that string is empty, the declarations follow.
// Boost.PFR visits the members of each struct, so a new member of a declaration cannot be forgotten here.
namespace konductor::core {
namespace {

template <class T>
void write_member(WireWriter& to, const T& value) {
  if constexpr (std::is_same_v<T, std::string>) {
    to.text({value.data(), value.size()});
  } else if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
    to.number(value);
  } else if constexpr (requires { value.target_type(); }) {  // a std::function
    to.number(static_cast<bool>(value));              // only whether it is set, because another process cannot call it
  } else if constexpr (requires { value.size(); }) {  // a std::vector
    to.number(value.size());
    for (const auto& item : value) write_member(to, item);
  } else {
    boost::pfr::for_each_field(value, [&to](const auto& member) { write_member(to, member); });
  }
}

template <class T>
void read_member(WireReader& from, T& value) {
  if constexpr (std::is_same_v<T, std::string>) {
    konductor_str text{};
    from.text(text);
    value = text.data == nullptr ? std::string{} : std::string(text.data, text.size);
  } else if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
    from.number(value);
  } else if constexpr (requires { value.target_type(); }) {
    bool is_set = false;
    from.number(is_set);
    if (is_set)
      value = [](const auto& /*input*/) { return std::unexpected(Error{Errc::unavailable, "the plugin is not open"}); };
  } else if constexpr (requires { value.size(); }) {
    value.resize(from.take_count(/*bytes_each=*/1));
    for (auto& item : value) read_member(from, item);
  } else {
    boost::pfr::for_each_field(value, [&from](auto& member) { read_member(from, member); });
  }
}

}  // namespace

std::string write_declaration(const Result<PluginDeclaration>& declaration) {
  WireWriter to;
  write_member(to, declaration ? std::string{} : declaration.error().detail);
  if (declaration) write_member(to, *declaration);
  return std::string(to.bytes());
}

std::optional<Result<PluginDeclaration>> read_declaration(std::string_view bytes) {
  WireReader from(bytes);
  std::string refusal;
  PluginDeclaration declaration;
  read_member(from, refusal);
  if (refusal.empty()) read_member(from, declaration);
  if (from.failed() || from.left() > 0) return std::nullopt;
  if (!refusal.empty())
    return Result<PluginDeclaration>(std::unexpected(Error{Errc::plugin_incompatible, std::move(refusal)}));
  return Result<PluginDeclaration>(std::move(declaration));
}

}  // namespace konductor::core
