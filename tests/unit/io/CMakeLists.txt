# Threads and child processes: what has this label runs under the thread sanitizer too (tests/run/verify).
konductor_test(NAME unit_io LABEL unit_io
  SOURCES
    ${PROJECT_SOURCE_DIR}/tests/support/scripted_server.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/tls_server.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/tunnel_proxy.cpp
    background_test.cpp
    clock_test.cpp
    config_loader_test.cpp
    dialer_test.cpp
    elector_driver_test.cpp
    http_transport_test.cpp
    kept_connection_test.cpp
    kube_client_test.cpp
    name_lookup_test.cpp
    pem_test.cpp
    proxied_test.cpp
    server_clock_test.cpp
    stream_test.cpp
    tls_test.cpp
    watch_driver_test.cpp
  APART
    ${PROJECT_SOURCE_DIR}/tests/support/tls_front.cpp
    exec_source_test.cpp
    probe_server_test.cpp
    server_source_test.cpp
    token_source_test.cpp
  LINK konductor::http)

konductor_test(NAME unit_io_process LABEL unit_io
  SOURCES
    command_group_test.cpp
  LINK konductor::http)
