#pragma once

#include <boost/asio/awaitable.hpp>

#include <string>
#include <vector>

namespace konductor::core {

/// Logs a warning whenever one of these files, which the process read at its start, is changed, replaced or removed.
/// `consequence` ends the warning. Runs until the event loop ends.
boost::asio::awaitable<void> warn_of_changes(std::vector<std::string> paths, std::string consequence);

}  // namespace konductor::core
