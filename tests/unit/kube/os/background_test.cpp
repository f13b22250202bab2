#include "kube/os/background.hpp"

#include <boost/asio/io_context.hpp>
#include <gtest/gtest.h>

#include <stdexcept>

namespace konductor::kube {
namespace {

boost::asio::awaitable<void> work(bool fails) {
  if (fails) throw std::runtime_error("broken");
  co_return;
}

TEST(BackgroundWork, ends_the_event_loop_by_its_exception) {
  boost::asio::io_context context;
  run_in_background(context.get_executor(), work(false));
  EXPECT_NO_THROW(context.run());
  context.restart();
  run_in_background(context.get_executor(), work(true));
  EXPECT_THROW(context.run(), std::runtime_error);
}

}  // namespace
}  // namespace konductor::kube
