# The toolchain of the development builds: clang 19 and lld, which take half the time of g++. If one of them is missing,
# or CXX names a compiler, this file changes nothing.
find_program(KONDUCTOR_CLANG clang++-19)
find_program(KONDUCTOR_LLD ld.lld-19)
if(KONDUCTOR_CLANG AND KONDUCTOR_LLD AND NOT DEFINED ENV{CXX})
  set(CMAKE_C_COMPILER clang-19)
  set(CMAKE_CXX_COMPILER clang++-19)
  foreach(type EXE MODULE SHARED)
    set(CMAKE_${type}_LINKER_FLAGS_INIT -fuse-ld=lld)
  endforeach()
  set(KONDUCTOR_SHARED_INSTANCES ON) # see precompiled.cmake
  # This compiler is that of CI. With the same command lines, a developer's build fills the cache for CI.
  set(CMAKE_COMPILE_WARNING_AS_ERROR ON)
endif()
