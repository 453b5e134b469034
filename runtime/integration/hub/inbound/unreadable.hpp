// Files that cannot be read at all. Plain.
#pragma once

#include <string_view>

namespace mainstay::integration {

// The content type of the message that such a file becomes: its id is the file's name, its body the
// reason, and decoding it fails with that, so that it is a dead letter. The file's own messages,
// "<name>" or "<name>#<n>", take its place when they come.
inline constexpr std::string_view unreadable_content = "application/x-unreadable";

}  // namespace mainstay::integration
