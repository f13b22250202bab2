#pragma once

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/error_code.hpp>

#include <cctype>
#include <string>

namespace konductor::kube {

/// A completion token: the operation returns its error, and does not throw it.
inline constexpr auto as_result = boost::asio::as_tuple(boost::asio::use_awaitable);

/// The message of an error, for the middle of a sentence.
inline std::string words_of(const boost::system::error_code& code) {
  std::string words = code.message();
  if (!words.empty()) words[0] = static_cast<char>(std::tolower(static_cast<unsigned char>(words[0])));
  return words;
}

}  // namespace konductor::kube
