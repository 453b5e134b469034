// The outbound half of a remap (remap_run.hpp). Exporter::remap_step(), which export_scan.cpp
// defines, compares each exported record with what was sent for it. The functions below keep the
// records that the inbound half corrects from sending finished documents again.
#pragma once

#include "runtime/integration/hub/authors.hpp"

namespace mainstay::integration {

// Returns whether a document is finished both before and after its correction.
bool stays_finished(const record::StateReader& view, const RecordVersion& before,
                    const RecordVersion& after);
// Returns whether a remap has written this version, and the document stays finished.
bool corrects_finished_document(const record::StateReader& view, const RecordVersion& version);

}  // namespace mainstay::integration
