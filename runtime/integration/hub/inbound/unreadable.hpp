// Defines how an adapter reports a file that it cannot read at all.
#pragma once

#include <string_view>

namespace mainstay::integration {

// The content type of the placeholder message for such a file. Its ID is the file's name, and its
// body is the reason. Decoding it fails with that reason, so it becomes a dead letter. The file's
// real messages, "<name>" or "<name>#<n>", resolve that dead letter if they arrive later.
inline constexpr std::string_view unreadable_content = "application/x-unreadable";

}  // namespace mainstay::integration
