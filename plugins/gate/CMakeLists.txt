cmake_minimum_required(VERSION 4.4)
project(gate LANGUAGES CXX) # entry.cpp has the version
if(PROJECT_IS_TOP_LEVEL)
  find_package(konductor-plugin-api 1.7 REQUIRED COMPONENTS official)
  find_package(nlohmann_json 3.11 REQUIRED)
endif()

konductor_official_plugin(gate
  SOURCES argo.cpp check.cpp codec.cpp compare.cpp decide.cpp describe.cpp elements.cpp endpoints.cpp evaluate.cpp
    keys.cpp known_kinds.cpp observation.cpp object.cpp readiness.cpp replaced_jobs.cpp runs.cpp short_form.cpp
    status_checks.cpp status_parts.cpp type_table.cpp well_known.cpp
  SCHEMAS spec.json status.json
  LINK_PRIVATE nlohmann_json::nlohmann_json)
