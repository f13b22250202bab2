# konductor_yaml_cpp, konductor_fmt and konductor_spdlog: the libraries of other projects whose versions differ between distributions.
# With KONDUCTOR_PORTABLE a program contains what it uses of them: yaml-cpp as a static library, spdlog and fmt as headers.
if(NOT TARGET yaml-cpp::yaml-cpp) # before 0.8
  add_library(yaml-cpp::yaml-cpp ALIAS yaml-cpp)
endif()
add_library(konductor_yaml_cpp INTERFACE)
add_library(konductor_fmt INTERFACE)
add_library(konductor_spdlog INTERFACE)
if(KONDUCTOR_PORTABLE)
  find_library(KONDUCTOR_YAML_CPP_ARCHIVE libyaml-cpp.a REQUIRED)
  target_include_directories(konductor_yaml_cpp SYSTEM INTERFACE $<TARGET_PROPERTY:yaml-cpp::yaml-cpp,INTERFACE_INCLUDE_DIRECTORIES>)
  target_link_libraries(konductor_yaml_cpp INTERFACE ${KONDUCTOR_YAML_CPP_ARCHIVE})
  target_link_libraries(konductor_fmt INTERFACE fmt::fmt-header-only)
  target_link_libraries(konductor_spdlog INTERFACE konductor_fmt spdlog::spdlog_header_only)
else()
  target_link_libraries(konductor_yaml_cpp INTERFACE yaml-cpp::yaml-cpp)
  target_link_libraries(konductor_fmt INTERFACE fmt::fmt)
  target_link_libraries(konductor_spdlog INTERFACE spdlog::spdlog)
endif()
