# The toolchain of the development builds: clang 22 and lld, which take half the time of g++. This file changes nothing
# if one of them is missing, if clang would not use the libstdc++ of g++, or if CXX names a compiler.
if(NOT DEFINED KONDUCTOR_USE_CLANG) # CMake reads this file at each run, but a build directory keeps its compiler
  find_program(clang clang++-22 NO_CACHE)
  find_program(lld ld.lld-22 NO_CACHE)
  set(KONDUCTOR_USE_CLANG OFF CACHE INTERNAL "")
  if(clang AND lld AND "$ENV{CXX}" STREQUAL "")
    foreach(compiler clang++-22 g++)
      execute_process(COMMAND ${compiler} -print-libgcc-file-name OUTPUT_VARIABLE library OUTPUT_STRIP_TRAILING_WHITESPACE)
      file(REAL_PATH "${library}" libgcc_of_${compiler})
    endforeach()
    if("${libgcc_of_clang++-22}" STREQUAL "${libgcc_of_g++}")
      set(KONDUCTOR_USE_CLANG ON CACHE INTERNAL "")
    endif()
  endif()
endif()
if(KONDUCTOR_USE_CLANG)
  set(CMAKE_C_COMPILER clang-22)
  set(CMAKE_CXX_COMPILER clang++-22)
  foreach(type EXE MODULE SHARED)
    set(CMAKE_${type}_LINKER_FLAGS_INIT -fuse-ld=lld)
  endforeach()
  set(KONDUCTOR_SHARED_INSTANCES ON) # see precompiled.cmake
  # This compiler is that of CI. With the same command lines, a developer's build fills the cache for CI.
  set(CMAKE_COMPILE_WARNING_AS_ERROR ON)
endif()
set(konductor_toolchain "${CMAKE_TOOLCHAIN_FILE}") # or each later run of CMake warns that it is unused
