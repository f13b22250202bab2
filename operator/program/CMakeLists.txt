konductor_library(operator_program
  SOURCES
    app.cpp
    crd_check.cpp
    history_runner.cpp
    installation_check.cpp
    kind_runner.cpp
    manifests.cpp
    metrics.cpp
    missing_plugin.cpp
    missing_plugin_runner.cpp
    object_metrics.cpp
    options.cpp
    staging.cpp
  HEADERS
    app.hpp
    crd_check.hpp
    history_runner.hpp
    installation_check.hpp
    kind_runner.hpp
    manifests.hpp
    metrics.hpp
    missing_plugin.hpp
    missing_plugin_runner.hpp
    object_metrics.hpp
    options.hpp
    staging.hpp
  LINK konductor::operator_engine konductor::jobs_program konductor::jobs_manifests konductor::core_loader konductor::core_watches
  LINK_PRIVATE nlohmann_json::nlohmann_json konductor_spdlog CLI11::CLI11
  PRECOMPILED asio)
target_compile_definitions(konductor_operator_program PUBLIC KONDUCTOR_VERSION="${PROJECT_VERSION}")

add_executable(konductor main.cpp)
target_link_libraries(konductor PRIVATE konductor::operator_program konductor_assertion_failure konductor_warnings)
install(TARGETS konductor COMPONENT operator)
