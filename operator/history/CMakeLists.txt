konductor_library(operator_history
  SOURCES
    history_log.cpp
    history_recorder.cpp
  HEADERS
    history_log.hpp
    history_recorder.hpp
  LINK konductor::core_history
  LINK_PRIVATE nlohmann_json::nlohmann_json)
