# The packages that have the version of Konductor. Each plugin makes its own.
set(here ${CMAKE_CURRENT_SOURCE_DIR})
include(${PROJECT_SOURCE_DIR}/plugin-api/cmake/package_settings.cmake)
set(CPACK_COMPONENTS_ALL dev kondctl konductor operator)
list(PREPEND CPACK_PRE_BUILD_SCRIPTS ${here}/documents.cmake)
set(CPACK_PACKAGE_CONTACT "${konductor_contact}")
set(CPACK_RPM_PACKAGE_LICENSE "${konductor_license}")
set(CPACK_KONDUCTOR_COPYRIGHT ${konductor_copyright})
set(CPACK_KONDUCTOR_LICENSE_FILE ${konductor_license_file})
set(CPACK_KONDUCTOR_CHANGES "Konductor ${PROJECT_VERSION}. /usr/share/doc/konductor/CHANGELOG.md has its changes.")
set(CPACK_DEBIAN_OPERATOR_PACKAGE_CONTROL_EXTRA ${here}/deb/postinst ${here}/deb/prerm ${here}/deb/postrm)
file(READ rpm/scripts.spec CPACK_KONDUCTOR_RPM_SCRIPTS)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS rpm/scripts.spec)

file(STRINGS ${PROJECT_SOURCE_DIR}/plugin-api/include/konductor/plugin.h abi REGEX "^#define KONDUCTOR_ABI_(MAJOR|MINOR) ")
string(REGEX MATCHALL "[0-9]+" abi "${abi}")
list(GET abi 0 major)
list(GET abi 1 minor)
set(abi konductor-abi-${major})

# No package asks for a version of a plugin, so each can be upgraded and rolled back alone.
list(TRANSFORM konductor_plugins PREPEND konductor-plugin- OUTPUT_VARIABLE plugins)

konductor_package(operator konductor-operator
  SECTION admin
  PROVIDES "${abi} (= ${minor})"
  RECOMMENDS ca-certificates ${plugins}
  SUMMARY "Operator of Konductor, synchronization primitives for Kubernetes"
  DESCRIPTION
    "The operator grants claims on the objects of its plugins. Clusters usually"
    "run it as a Pod. This package runs it on a machine outside of the cluster,"
    "with a systemd unit.")
konductor_package(kondctl kondctl
  SECTION admin
  PROVIDES "${abi} (= ${minor})"
  RECOMMENDS ca-certificates ${plugins}
  SUMMARY "Command line of Konductor, synchronization primitives for Kubernetes"
  DESCRIPTION
    "kondctl acquires and releases what Konductor's operator grants, shows holders"
    "and waiting claims, and runs commands while it holds a claim. It is also the"
    "plugin \"kubectl konductor\".")
konductor_package(dev konductor-plugin-dev
  ANY_MACHINE
  SECTION libdevel
  SUMMARY "Headers and template to write plugins for Konductor"
  DESCRIPTION
    "A plugin brings a new kind of synchronization primitive to Konductor. This"
    "package has the C and C++ headers, a Go module, a CMake package and templates.")
konductor_package(konductor konductor
  ANY_MACHINE
  SECTION metapackages
  DEPENDS konductor-operator kondctl ${plugins} konductor-plugin-dev
  SUMMARY "Synchronization primitives for Kubernetes (all packages)"
  DESCRIPTION
    "This package installs all parts of Konductor: the operator, kondctl, all"
    "plugins, and the headers to write more of them.")

include(CPack)
