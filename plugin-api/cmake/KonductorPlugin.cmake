option(KONDUCTOR_HARDEN_PLUGINS "Build plugins with a stack protector, stack clash protection, fortified calls and full RELRO" ON)

# konductor_add_plugin(NAME SOURCES a.cpp ... [SCHEMAS a.json ...] [LINK lib ...] [OUTPUT_DIRECTORY dir])
#
# A plugin NAME.so that exports exactly one symbol, konductor_plugin_v1: hidden visibility keeps the plugin's own symbols
# in, the version script also those of static libraries linked into it. It ends up in lib/konductor/1 of the build tree
# unless OUTPUT_DIRECTORY says otherwise.
#
# SCHEMAS are files of JSON, for which a string in C++ would be no good place. The sources include "NAME_schemas.hpp":
# the text of spec.json is the constant schemas::spec there.
#
# The plugin's SOURCES are hardened unless the option KONDUCTOR_HARDEN_PLUGINS is off. Libraries in LINK keep their flags.
# Hardening is a stack protector, stack clash protection, full RELRO, and in an optimized build _FORTIFY_SOURCE=2 unless
# a level is set already.
function(konductor_add_plugin name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "OUTPUT_DIRECTORY" "SOURCES;SCHEMAS;LINK")
  if(arg_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "konductor_add_plugin(${name}): unknown arguments ${arg_UNPARSED_ARGUMENTS}")
  endif()
  if(NOT arg_SOURCES)
    message(FATAL_ERROR "konductor_add_plugin(${name}): SOURCES is missing")
  endif()
  if(NOT arg_OUTPUT_DIRECTORY)
    set(arg_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib/konductor/1)
  endif()

  add_library(${name} MODULE ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE konductor::plugin_api ${arg_LINK})
  set_target_properties(${name} PROPERTIES
    PREFIX ""
    SUFFIX ".so"
    C_VISIBILITY_PRESET hidden
    CXX_VISIBILITY_PRESET hidden
    VISIBILITY_INLINES_HIDDEN ON
    LIBRARY_OUTPUT_DIRECTORY ${arg_OUTPUT_DIRECTORY})

  if(arg_SCHEMAS)
    konductor_embed_schemas(${name} ${arg_SCHEMAS})
  endif()

  if(KONDUCTOR_HARDEN_PLUGINS)
    konductor_harden_plugin(${name})
  endif()

  set(version_script ${CMAKE_CURRENT_BINARY_DIR}/${name}.map)
  file(CONFIGURE OUTPUT ${version_script} CONTENT "{\n  global: konductor_plugin_v1;\n  local: *;\n};\n")
  target_link_options(${name} PRIVATE "LINKER:--version-script=${version_script}")
  target_link_options(${name} BEFORE PRIVATE LINKER:--build-id=sha1) # a crash report names the plugin by its build ID
  set_property(TARGET ${name} APPEND PROPERTY LINK_DEPENDS ${version_script})
endfunction()

# konductor_embed_libstdcxx(NAME)
#
# Links libstdc++ statically into the plugin NAME, which then also loads on a system whose libstdc++ is older than the
# compiler. The plugin must not pass C++ objects to a shared library.
function(konductor_embed_libstdcxx name)
  # Without --gc-sections and --strip-debug, the library's unused code and debug information would be most of the plugin.
  target_link_options(${name} PRIVATE -static-libstdc++ "LINKER:--script=${CMAKE_CURRENT_FUNCTION_LIST_DIR}/no_constructors.ld"
    LINKER:--gc-sections "$<$<CONFIG:Release>:LINKER:--strip-debug>")
endfunction()

# konductor_add_go_plugin(NAME)
#
# NAME.so of the Go package in the current directory, in lib/konductor/1 of the build tree, and its tests for CTest.
function(konductor_add_go_plugin name)
  find_program(KONDUCTOR_GO go HINTS ENV GOROOT PATH_SUFFIXES bin REQUIRED)
  set(directory ${PROJECT_BINARY_DIR}/lib/konductor/1)
  set(flags -o ${directory})
  if(NOT KONDUCTOR_HARDEN_PLUGINS)
    list(APPEND flags -harden=false)
  endif()
  # Go itself knows what has changed.
  add_custom_target(${name}_go ALL COMMAND ${KONDUCTOR_GO} run konductor.io/plugin/cmd/build-plugin ${flags}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} BYPRODUCTS ${directory}/${name}.so VERBATIM)
  add_test(NAME ${name}_test COMMAND ${KONDUCTOR_GO} test ./... WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})

  file(GLOB sources CONFIGURE_DEPENDS *.go)
  list(FILTER sources EXCLUDE REGEX "_test\\.go$")
  add_library(${name} MODULE IMPORTED)
  set_target_properties(${name} PROPERTIES IMPORTED_LOCATION ${directory}/${name}.so KONDUCTOR_GO_SOURCES "${sources}")
endfunction()

# These options come before the target's other options, so that those of the plugin's author take precedence.
# _GLIBCXX_ASSERTIONS is left out on purpose: a plugin with it would not load on RHEL 9.
function(konductor_harden_plugin name)
  set(is_gcc "$<OR:$<COMPILE_LANG_AND_ID:C,GNU>,$<COMPILE_LANG_AND_ID:CXX,GNU>>")
  set(is_clang "$<OR:$<COMPILE_LANG_AND_ID:C,Clang>,$<COMPILE_LANG_AND_ID:CXX,Clang>>")
  set(knows_flags "$<OR:${is_gcc},${is_clang}>")
  set(knows_stack_clash ${knows_flags})
  # Clang protects against a stack clash on arm64 only since version 18, and older versions warn about the flag.
  if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64" AND "${CMAKE_C_COMPILER_VERSION}" VERSION_LESS 18
      AND "${CMAKE_CXX_COMPILER_VERSION}" VERSION_LESS 18)
    set(knows_stack_clash ${is_gcc})
  endif()
  target_compile_options(${name} BEFORE PRIVATE
    "$<${knows_flags}:-fstack-protector-strong>"
    "$<${knows_stack_clash}:-fstack-clash-protection>"
    "$<${knows_flags}:-include${CMAKE_CURRENT_FUNCTION_LIST_DIR}/fortify.h>")
  target_link_options(${name} BEFORE PRIVATE LINKER:-z,relro,-z,now)
endfunction()

function(konductor_embed_schemas name)
  set(constants "")
  foreach(file IN LISTS ARGN)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
    get_filename_component(constant ${file} NAME_WE)
    file(READ ${file} text)
    string(APPEND constants "inline constexpr std::string_view ${constant} = R\"json(${text})json\";\n")
  endforeach()
  set(directory ${CMAKE_CURRENT_BINARY_DIR}/${name}_schemas)
  string(PREPEND constants "#pragma once\n#include <string_view>\nnamespace schemas {\n")
  file(CONFIGURE OUTPUT ${directory}/${name}_schemas.hpp CONTENT "@constants@}\n" @ONLY)
  target_include_directories(${name} PRIVATE ${directory})
endfunction()
