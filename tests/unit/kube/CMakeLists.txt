konductor_test(NAME unit_kube
  SOURCES
    config/exec_credential_test.cpp
    config/jwt_test.cpp
    config/kubeconfig_test.cpp
    config/kuberc_test.cpp
    config/proxy_handshake_test.cpp
    config/proxy_test.cpp
    values/api_catalogue_test.cpp
    values/base64_test.cpp
    values/error_test.cpp
    values/json_fields_test.cpp
    values/json_path_test.cpp
    values/label_selector_test.cpp
    values/line_splitter_test.cpp
    values/api_messages_test.cpp
    values/object_meta_test.cpp
    values/request_test.cpp
    values/resource_test.cpp
    values/response_test.cpp
    values/selector_text_test.cpp
    values/text_test.cpp
    values/time_test.cpp
    values/warning_test.cpp
    values/watch_event_test.cpp
  LINK konductor::kube_config)

konductor_test(NAME unit_client
  SOURCES
    client/backoff_test.cpp
    client/concurrency_limit_test.cpp
    client/elector_property_test.cpp
    client/elector_restore_test.cpp
    client/elector_test.cpp
    client/exact_time_test.cpp
    client/pacer_test.cpp
    client/paged_list_test.cpp
    client/proxy_outage_test.cpp
    client/restore_detection_test.cpp
    client/retry_test.cpp
    client/store_test.cpp
    client/transient_refusals_test.cpp
    client/watch_by_page_test.cpp
    client/watch_machine_test.cpp
    client/watch_polling_test.cpp
  LINK konductor::kube_client)

# Threads and child processes: what has this label runs under the thread sanitizer too (make verify).
konductor_test(NAME unit_io LABEL unit_io
  SOURCES
    ${PROJECT_SOURCE_DIR}/tests/support/scripted_server.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/tls_front.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/tls_server.cpp
    ${PROJECT_SOURCE_DIR}/tests/support/tunnel_proxy.cpp
    http/config_loader_test.cpp
    http/dialer_test.cpp
    http/elector_driver_test.cpp
    http/exec_source_test.cpp
    http/http_transport_test.cpp
    http/kept_connection_test.cpp
    http/kube_client_test.cpp
    http/name_lookup_test.cpp
    http/pem_test.cpp
    http/probe_server_test.cpp
    http/proxied_test.cpp
    http/server_clock_test.cpp
    http/server_source_test.cpp
    http/stream_test.cpp
    http/tls_test.cpp
    http/token_source_test.cpp
    http/watch_driver_test.cpp
    os/background_test.cpp
    os/clock_test.cpp
    os/process_test.cpp
  LINK konductor::kube_http)
