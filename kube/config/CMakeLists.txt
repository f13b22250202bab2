konductor_library(kube_config
  SOURCES
    exec_credential.cpp
    jwt.cpp
    kubeconfig.cpp
    kubeconfig_resolve.cpp
    kuberc.cpp
    pasted_content.cpp
    proxy.cpp
    proxy_handshake.cpp
    server_url.cpp
    yaml_json.cpp
  HEADERS
    exec_credential.hpp
    jwt.hpp
    kubeconfig.hpp
    kuberc.hpp
    pasted_content.hpp
    proxy.hpp
    proxy_handshake.hpp
    server_url.hpp
    yaml_json.hpp
  LINK konductor::kube_values
  LINK_PRIVATE konductor_yaml_cpp)
