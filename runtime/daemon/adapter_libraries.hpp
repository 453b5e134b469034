// Takes adapter kinds from shared libraries: a user's, and those that are shipped with Mainstay.
//
// The shipped libraries of a release lie in the folder `adapter-libraries` of that release:
//
//   PREFIX/bin/mainstay, PREFIX/bin/mainstayd
//   PREFIX/lib/mainstay/releases/RELEASE/mainstayd               (packages move the daemon here)
//   PREFIX/lib/mainstay/releases/RELEASE/adapter-libraries/*.so
//
// A build directory has the same layout. These libraries are part of the release, like the built-in
// kinds, so a node neither copies, reloads nor hashes them.
#pragma once

#include <string>

#include "runtime/base/result.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::daemon {

// Lets an opened library register its kinds. `path` names it in error messages. Errors: unsupported
// if it is no adapter library, and wrong_version if it has another interface version.
Result<void> add_kinds_of(void* library, const std::string& path, integration::AdapterKinds& kinds);

// Returns the folder of the shipped libraries for a program of this release.
sys::Path shipped_adapters_of(const sys::Path& program);

// Adds the kinds of this program's shipped libraries, which the first call loads. A library that
// cannot be used causes only a warning, so that the other kinds keep working.
void add_shipped_kinds(integration::AdapterKinds& kinds);

}  // namespace mainstay::daemon
