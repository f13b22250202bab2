# The headers in precompiled/ are parsed once for all sources.
#
# With KONDUCTOR_SHARED_INSTANCES clang also generates their code only once. Each header has unused functions, which
# instantiate the templates that most sources need. That code goes into one object file, and the sources only call it.

# konductor_precompiled_header(NAME [LINK lib ...] [OPTIMIZE flag]), for precompiled/NAME.hpp
function(konductor_precompiled_header name)
  cmake_parse_arguments(arg "" "OPTIMIZE" "LINK" ${ARGN})
  set(target konductor_precompiled_${name})
  file(CONFIGURE OUTPUT ${target}.cpp CONTENT "")
  add_library(${target} STATIC ${CMAKE_CURRENT_BINARY_DIR}/${target}.cpp)
  set_target_properties(${target} PROPERTIES UNITY_BUILD OFF)
  target_link_libraries(${target} PUBLIC ${arg_LINK} Boost::headers konductor_fmt nlohmann_json::nlohmann_json)
  target_precompile_headers(${target} PRIVATE ${PROJECT_SOURCE_DIR}/packaging/cmake/precompiled/${name}.hpp)
  target_compile_options(${target} INTERFACE -fPIC) # programs would get -fPIE, which does not fit the header
  target_link_libraries(${target} PRIVATE konductor_warnings) # for g++, -Wpedantic changes a macro

  set(pch ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${target}.dir/cmake_pch.hxx.pch)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    # This file names its build directory, so ccache must not give it to another clone. For the sources ccache hashes
    # the .sum in its place, and the header's text.
    set_target_properties(${target} PROPERTIES CXX_COMPILER_LAUNCHER "")
    file(CONFIGURE OUTPUT ${pch}.sum CONTENT "KONDUCTOR_SHARED_INSTANCES=${KONDUCTOR_SHARED_INSTANCES}")
    # An upgraded package's headers keep their old times. Clang must refuse the stale file, or ccache would keep stale objects.
    target_compile_options(${target} INTERFACE "SHELL:-Xclang -fmodules-validate-system-headers")
    file(GLOB packages /var/lib/dpkg/info/*-dev*.list)
    cmake_path(REPLACE_EXTENSION pch LAST_ONLY cxx OUTPUT_VARIABLE source)
    set_property(SOURCE ${source} APPEND PROPERTY OBJECT_DEPENDS ${packages})
  endif()
  if(KONDUCTOR_SHARED_INSTANCES)
    set(object ${PROJECT_BINARY_DIR}/precompiled_${name}.o)
    target_compile_options(${target} PRIVATE -fpch-codegen)
    separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_FLAGS} ${arg_OPTIMIZE}")
    add_custom_command(OUTPUT ${object}
      COMMAND ${CMAKE_CXX_COMPILER} -c ${pch} -o ${object} -fPIC -ffunction-sections -Qunused-arguments ${flags}
      DEPENDS ${pch}
      VERBATIM)
    add_custom_target(${target}_object DEPENDS ${object})
    # The linker takes the first copy of a function, so the optimized object comes first.
    set(objects ${PROJECT_BINARY_DIR}/precompiled_values.o ${object})
    set_target_properties(${target} PROPERTIES
      INTERFACE_LINK_OPTIONS "${objects};LINKER:--gc-sections" INTERFACE_LINK_DEPENDS "${objects}")
  endif()
endfunction()

function(konductor_use_precompiled target name)
  target_precompile_headers(${target} REUSE_FROM konductor_precompiled_${name})
  target_link_libraries(${target} PUBLIC konductor_precompiled_${name})
endfunction()

# Optimized also in a development build: the programs spend most of their time in this code. With sanitizers that takes too long.
if(NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize")
  set(optimize OPTIMIZE -O1)
endif()
konductor_precompiled_header(values ${optimize})

konductor_precompiled_header(asio LINK Threads::Threads)
# Every target that includes Asio must agree on these, or two versions of its inline code meet in one program.
target_compile_definitions(konductor_precompiled_asio PUBLIC BOOST_ASIO_SEPARATE_COMPILATION BOOST_ASIO_NO_DEPRECATED)
