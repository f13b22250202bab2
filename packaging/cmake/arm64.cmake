# The toolchain of packaging/release/cross: builds on amd64 for arm64.
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_C_COMPILER aarch64-linux-gnu-gcc)
set(CMAKE_CXX_COMPILER aarch64-linux-gnu-g++)
# Runs what the build has to run: kondctl, which writes its manual pages, and tests.
set(CMAKE_CROSSCOMPILING_EMULATOR qemu-aarch64)

# CPack would name the machine that it runs on.
set(CPACK_DEBIAN_PACKAGE_ARCHITECTURE arm64)
set(CPACK_RPM_PACKAGE_ARCHITECTURE aarch64)
