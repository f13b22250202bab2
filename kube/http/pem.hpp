#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace konductor::kube {

enum class PemUse { certificates, key };

/// Returns why `text` is not PEM for this use, or an empty string. It says what was found and what is needed. It looks
/// only at the BEGIN and END lines, and shows none of the content, which may be a secret.
std::string why_no_pem(std::string_view text, PemUse use);

/// Returns the base64 text of each block CERTIFICATE, without white space.
std::vector<std::string> certificates_in(std::string_view text);

/// Returns whether both texts have a block in common, however their lines are broken.
bool share_a_block(std::string_view lhs, std::string_view rhs);

/// Lists the blocks in `text`, for messages: "2 x CERTIFICATE", "PRIVATE KEY".
std::string pem_blocks(std::string_view text);

}  // namespace konductor::kube
