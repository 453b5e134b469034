// The additional interface through which every node tests whether it could run an adapter, while
// the adapter runs on another node or in another region. Adapter::probe() cannot serve for that,
// because it may log in with the running adapter's identity.
#pragma once

#include "runtime/base/result.hpp"

namespace mainstay::integration {

class TestsAccess {
 public:
  virtual ~TestsAccess() = default;

  // Tests what differs between hosts: mounts, credential files, drivers and the network. It is the
  // only call on a new object. It must change nothing. It must not log in unless the user has
  // allowed that, because a login can take a session, and failed logins can lock the account.
  //
  // Errors: unsupported if there is nothing to test. Any other error means that the test has
  // failed.
  virtual Result<void> test_access() = 0;
};

}  // namespace mainstay::integration
