// A sample file that a user submits for a test against an adapter's definition and mappings.
#pragma once

#include <string>

#include "runtime/integration/hub/definition.hpp"

namespace mainstay::api {

struct SampleFile {
  integration::DefinitionsPtr definitions;  // They include the definition of `adapter`.
  std::string adapter;
  std::string name, content;
  // At most one of these is set. The file is then a message of this `type`, a record of the
  // `exported` collection, or the data for the reconciliation named `reconcile`. If none is set, it
  // is an inbound file.
  std::string type, exported, reconcile;
  WallTime now;
};

}  // namespace mainstay::api
