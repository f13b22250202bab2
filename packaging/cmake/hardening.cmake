# Hardens all targets of an optimized build, with the flags that distributions use. SECURITY.md lists them.
# Konductor's own plugins also include this file when they are built alone.
if(CMAKE_BUILD_TYPE MATCHES "Rel") # Release, RelWithDebInfo or MinSizeRel
  add_compile_options(-fstack-protector-strong -fstack-clash-protection)
  add_compile_definitions(_GLIBCXX_ASSERTIONS)
  add_link_options(LINKER:-z,relro,-z,now)
  if(NOT CMAKE_CXX_FLAGS MATCHES "_FORTIFY_SOURCE")
    add_compile_options(-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2) # some compilers define it by default
  endif()
  if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    add_compile_options(-fcf-protection=full)
  elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
    add_compile_options(-mbranch-protection=standard)
  endif()
endif()

# A crash report names each file by its build ID. Without a style, lld would choose a short one.
add_link_options(LINKER:--build-id=sha1)

# Each program and plugin that we ship links this library.
add_library(konductor_assertion_failure OBJECT ${CMAKE_CURRENT_LIST_DIR}/assertion_failure.cpp)
