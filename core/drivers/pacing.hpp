#pragma once

#include "kube/client/pacer.hpp"

#include <boost/asio/awaitable.hpp>

namespace konductor::core {

/// Waits until the rate limit allows one more request. Returns true if it had to wait: this process may have lost the
/// leadership meanwhile.
boost::asio::awaitable<bool> wait_for_pacer(kube::Pacer& pacer);

}  // namespace konductor::core
