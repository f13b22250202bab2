#pragma once

/// The bundle is a directory with kondctl, its dynamic loader, its libraries and its plugins, so that kondctl runs in
/// any container image. packaging/release/bundle.py builds it.
namespace konductor::core {

inline constexpr const char* bundle_directory = "/konductor";
inline constexpr const char* bundled_program = "/konductor/libexec/kondctl";

bool runs_from_bundle();  // returns whether this process is the bundle's kondctl

/// Makes glibc ignore /etc/nsswitch.conf, whose modules are built for the image's own libc. Hosts, users and groups
/// then come from /etc and DNS. Call it before any thread starts.
void use_built_in_name_services();

}  // namespace konductor::core
