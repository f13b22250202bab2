#pragma once

#include <boost/asio/awaitable.hpp>

#include <string>
#include <vector>

namespace konductor::core {

/// Logs a warning whenever one of these files is changed, replaced or removed. Use it for files that the process reads
/// only at its start. `consequence` is the end of the warning. Runs until the event loop ends.
boost::asio::awaitable<void> warn_of_changes(std::vector<std::string> paths, std::string consequence);

}  // namespace konductor::core
