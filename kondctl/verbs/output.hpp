#pragma once

#include "kondctl/client/session.hpp"

#include <string>

/// How verbs print their errors, and their results in the format of -o.
namespace konductor::kondctl {

/// Prints an error, and returns its exit code.
ExitCode report(Console& console, const Error& error);
/// Like report(), but returns ExitCode::timed_out for a transient error if `until` is --timeout and has passed.
ExitCode give_up(Session& session, const Error& error, kube::MonoTime until);

/// Prints what was done to a claim: `facts` for -o json or yaml, its name for -o name, or else `sentence`. The JSON
/// also gets the claim's namespace, if that is not the primitive's.
void print_claim(Session& session, const kube::NamespacedName& claim, const nlohmann::json& facts,
                 const std::string& sentence);
/// Returns what -o name prints: "widget.sync.konductor.io/q" and a newline.
std::string resource_line(const std::string& singular, const std::string& group, const std::string& name);
/// Returns JSON as -o json or -o yaml prints it.
std::string to_text(const nlohmann::json& value, Format format);

}  // namespace konductor::kondctl
