konductor_library(operator_history
  SOURCES
    history_log.cpp
    history_recorder.cpp
    kind_history.cpp
    series_writer.cpp
  HEADERS
    history_log.hpp
    history_recorder.hpp
    kind_history.hpp
    series_writer.hpp
  LINK konductor::core_history
  LINK_PRIVATE nlohmann_json::nlohmann_json)
