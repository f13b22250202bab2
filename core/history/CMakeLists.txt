konductor_library(core_history
  SOURCES
    chunk.cpp
    gzip.cpp
    history_line.cpp
  HEADERS
    chunk.hpp
    gzip.hpp
    history_line.hpp
  LINK konductor::core_model
  LINK_PRIVATE nlohmann_json::nlohmann_json)
