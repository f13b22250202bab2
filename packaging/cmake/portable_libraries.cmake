# konductor_yaml_cpp, konductor_fmt and konductor_spdlog: the libraries of other projects whose versions differ between distributions.
# With KONDUCTOR_PORTABLE a program contains what it uses of them: libstdc++ and yaml-cpp as static libraries, spdlog and fmt from their headers.
if(NOT TARGET yaml-cpp::yaml-cpp) # before 0.8
  add_library(yaml-cpp::yaml-cpp ALIAS yaml-cpp)
endif()
# Clang 22 refuses the check of format strings that fmt 10 (Debian 13) makes for spdlog's headers, because that check
# subtracts pointers into two evaluations of one string literal. With this definition, fmt checks format strings when it uses them.
if(fmt_VERSION_MAJOR EQUAL 10 AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_compile_definitions(FMT_CONSTEVAL=)
endif()
add_library(konductor_yaml_cpp INTERFACE)
add_library(konductor_fmt INTERFACE)
add_library(konductor_spdlog INTERFACE)
if(KONDUCTOR_PORTABLE)
  # The library's symbols stay private, so that a plugin which loads the system's libstdc++ uses only that one. libgcc stays
  # shared: with two unwinders, the host could not catch what a plugin's constructor throws.
  string(APPEND CMAKE_EXE_LINKER_FLAGS " -static-libstdc++ -Wl,--exclude-libs,ALL")
  # The arithmetic of libgcc is static, though. std::format needs conversions that the shared libgcc has only since GCC 13.
  string(APPEND CMAKE_CXX_LINK_EXECUTABLE " -l:libstdc++.a -lgcc")
  string(APPEND CMAKE_EXE_LINKER_FLAGS_RELEASE " -Wl,--strip-debug")
  find_library(KONDUCTOR_YAML_CPP_ARCHIVE libyaml-cpp.a REQUIRED)
  target_include_directories(konductor_yaml_cpp SYSTEM INTERFACE $<TARGET_PROPERTY:yaml-cpp::yaml-cpp,INTERFACE_INCLUDE_DIRECTORIES>)
  target_link_libraries(konductor_yaml_cpp INTERFACE ${KONDUCTOR_YAML_CPP_ARCHIVE})
  if(fmt_VERSION_MAJOR EQUAL 9) # what a library of fmt must define differs between its versions
    add_library(konductor_compiled_fmt STATIC ${CMAKE_CURRENT_LIST_DIR}/compiled_fmt.cpp)
    target_include_directories(konductor_compiled_fmt SYSTEM PUBLIC $<TARGET_PROPERTY:fmt::fmt,INTERFACE_INCLUDE_DIRECTORIES>)
    target_link_libraries(konductor_fmt INTERFACE konductor_compiled_fmt)
  else()
    target_link_libraries(konductor_fmt INTERFACE fmt::fmt-header-only)
  endif()
  # spdlog::spdlog_header_only would link the shared fmt.
  target_include_directories(konductor_spdlog SYSTEM INTERFACE $<TARGET_PROPERTY:spdlog::spdlog,INTERFACE_INCLUDE_DIRECTORIES>)
  target_compile_definitions(konductor_spdlog INTERFACE SPDLOG_FMT_EXTERNAL)
  target_link_libraries(konductor_spdlog INTERFACE konductor_fmt Threads::Threads)
else()
  target_link_libraries(konductor_yaml_cpp INTERFACE yaml-cpp::yaml-cpp)
  target_link_libraries(konductor_fmt INTERFACE fmt::fmt)
  target_link_libraries(konductor_spdlog INTERFACE spdlog::spdlog)
endif()
