# A unity build in files of equal length, each with at most so many sources.
function(konductor_unity_batches target most)
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources INCLUDE REGEX "[.]cpp$")
  list(LENGTH sources count)
  math(EXPR files "(${count} + ${most} - 1) / ${most}")
  math(EXPR size "(${count} + ${files} - 1) / ${files}")
  set_target_properties(${target} PROPERTIES UNITY_BUILD_BATCH_SIZE ${size})
endfunction()

# konductor_library(NAME SOURCES a.cpp ... HEADERS a.hpp ... LINK lib ... LINK_PRIVATE lib ... [PRECOMPILED asio])
#
# One static library per folder, with the alias konductor::NAME. Headers are included by their path from the project's
# root. PRECOMPILED names a header in precompiled/; the default is values.
function(konductor_library name)
  cmake_parse_arguments(arg "" "PRECOMPILED" "SOURCES;HEADERS;LINK;LINK_PRIVATE" ${ARGN})
  if(NOT arg_PRECOMPILED)
    set(arg_PRECOMPILED values)
  endif()
  add_library(konductor_${name} STATIC ${arg_SOURCES})
  add_library(konductor::${name} ALIAS konductor_${name})
  konductor_unity_batches(konductor_${name} ${CMAKE_UNITY_BUILD_BATCH_SIZE})
  target_sources(konductor_${name} PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES ${arg_HEADERS})
  target_link_libraries(konductor_${name} PUBLIC ${arg_LINK} PRIVATE konductor_warnings ${arg_LINK_PRIVATE})
  konductor_use_precompiled(konductor_${name} ${arg_PRECOMPILED})
endfunction()
