// The exception with which a service reports a temporary failure. See
// docs/services.md#temporary-failures.
#pragma once

#include <stdexcept>

namespace mainstay::service {

// Throw this before finish() if the changes cannot be processed now, for example because another
// system is down. The service is restarted and shown as stuck with this text. It receives the
// changes again with backoff, and none of them becomes a dead letter.
class TemporaryError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

}  // namespace mainstay::service
