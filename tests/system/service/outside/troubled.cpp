// Three faulty services for supervision tests. The first throws, the second blocks in a handler,
// and the third never finishes starting.
#include <chrono>
#include <future>
#include <stdexcept>

#include "actors/kit/service.hpp"

using namespace mainstay;

namespace troubled {

struct Work {};

}  // namespace troubled

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(troubled::Work)

namespace {

using troubled::Work;

void wait_for_ever() {
  std::promise<void>{}.get_future().wait();
}

class Throws {
 public:
  explicit Throws(service::Self&) {}
  caf::behavior make_behavior() { throw std::runtime_error{"planted to throw"}; }
};

class Blocks {
 public:
  explicit Blocks(service::Self& self) : self_{self} {}
  caf::behavior make_behavior() {
    self_.delayed_send(&self_, std::chrono::seconds{1}, Work{});
    return {[](Work) { wait_for_ever(); }};
  }

 private:
  service::Self& self_;
};

class NeverStarts {
 public:
  explicit NeverStarts(service::Self&) { wait_for_ever(); }
  caf::behavior make_behavior() {
    return {[](Work) {}};
  }
};

}  // namespace

MAINSTAY_SERVICES(kinds) {
  kinds.add<Throws>("throws");
  kinds.add<Blocks>("blocks");
  kinds.add<NeverStarts>("never-starts");
}
