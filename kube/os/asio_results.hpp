#pragma once

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/error_code.hpp>

#include <cctype>
#include <string>

namespace konductor::kube {

/// A completion token: the operation returns its error, and does not throw it.
inline constexpr auto as_result = boost::asio::as_tuple(boost::asio::use_awaitable);

/// Returns the error's message with a lower-case first letter, for the middle of a sentence.
inline std::string message_of(const boost::system::error_code& code) {
  std::string text = code.message();
  if (!text.empty()) text[0] = static_cast<char>(std::tolower(static_cast<unsigned char>(text[0])));
  return text;
}

}  // namespace konductor::kube
