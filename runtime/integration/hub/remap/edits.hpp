// Determines who has written a record's content, so that the hub does not overwrite a person's edit
// when it reads a message again. The functions only read the view.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/integration/hub/authors.hpp"

namespace mainstay::integration {

enum class Edits : std::uint8_t {
  none,     // The content is what the adapter wrote, apart from derived fields.
  edited,   // Another writer has changed it since.
  unknown,  // The record has no `origin.hash`, and its history has expired.
};
Edits edits_of(const record::StateReader& view, const std::string& adapter, RecordVersion version);

// Returns the author that the history shows for the writes of an adapter's remap.
Bytes remap_author(const std::string& adapter);
// Returns whether a remap has written this version.
bool is_written_by_remap(const record::Record& version);

}  // namespace mainstay::integration
