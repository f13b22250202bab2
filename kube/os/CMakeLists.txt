konductor_library(kube_os
  SOURCES
    asio_impl.cpp
    child_process.cpp
    clock.cpp
    environment.cpp
    heap.cpp
    process.cpp
  HEADERS
    asio_results.hpp
    background.hpp
    child_process.hpp
    clock.hpp
    environment.hpp
    heap.hpp
    pipe.hpp
    process.hpp
    system_calls.hpp
  LINK konductor::kube_config konductor::kube_client Threads::Threads
  LINK_PRIVATE OpenSSL::SSL OpenSSL::Crypto # asio_impl.cpp has all of Asio
  PRECOMPILED asio)
