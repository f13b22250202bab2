# Only the packages need CMake. `go test` and `go tool build-plugin` work without it.
cmake_minimum_required(VERSION 4.4)
project(sequence LANGUAGES C)

find_package(konductor-plugin-api 1.7 REQUIRED)

enable_testing()
konductor_add_go_plugin(sequence)

# A Debian package and an RPM, with the version that plugin.New names. They need kondctl or the operator.
konductor_package_plugin(sequence
  SUMMARY "The kind Sequence: a plugin for Konductor's operator and kondctl"
  DESCRIPTION "A Sequence starts each step after the previous one has succeeded."
  CONTACT "Your Name <you@example.com>"
  LICENSE Apache-2.0)
