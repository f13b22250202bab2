konductor_library(core_history
  SOURCES
    history_line.cpp
  HEADERS
    history_line.hpp
  LINK konductor::core_model
  LINK_PRIVATE nlohmann_json::nlohmann_json)
