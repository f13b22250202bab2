// Defines what the headers of fmt 9 expect of its library, which Debian has only as a shared one.
#include <fmt/format-inl.h>
#include <locale>

namespace detail = fmt::detail;

template detail::dragonbox::decimal_fp<float> detail::dragonbox::to_decimal<float>(float) noexcept;
template detail::dragonbox::decimal_fp<double> detail::dragonbox::to_decimal<double>(double) noexcept;
template char detail::decimal_point_impl<char>(detail::locale_ref);
template detail::thousands_sep_result<char> detail::thousands_sep_impl<char>(detail::locale_ref);
template std::locale detail::locale_ref::get<std::locale>() const;
