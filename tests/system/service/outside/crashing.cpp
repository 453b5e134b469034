// A service and an adapter that crash the process on request, in the way that the test chooses.
#include <array>
#include <cstdlib>
#include <stdexcept>
#include <thread>

#include "actors/kit/service.hpp"
#include "runtime/integration/adapter.hpp"

using namespace mainstay;

namespace {

// Some libraries wait for a thread of their own while they are being loaded.
[[gnu::constructor]] void wait_for_a_thread() {
  std::thread{[] {}}.join();
}

int recurse(int depth) {
  std::array<volatile char, 1024> frame{};
  return depth < 0 ? 0 : recurse(depth + 1) + frame[0];
}

void crash(const std::string& how) {
  int* volatile nowhere = nullptr;
  if (how == "abort") std::abort();
  if (how == "null") *nowhere = 1;
  if (how == "stack") recurse(0);
  if (how == "exit") std::exit(1);
  if (how == "thread-throws") std::thread{[] { throw std::runtime_error{"planted"}; }}.join();
  if (how == "thread-stack") std::thread{recurse, 0}.join();
}

// Follows the collection that has the service's name, and crashes in the way that a record's value
// names.
class Obedient {
 public:
  explicit Obedient(service::Self& self) : self_{self} {}
  static Result<void> check(const json::Value& settings) {
    crash(json::text_of(settings, "crash"));
    return {};
  }

  caf::behavior make_behavior() {
    self_.follow({self_.service()});
    return {[this](const service::Changes& changes) {
      for (const service::Change& change : changes.changes) obey(change.value.text());
      service::must(self_.finish(changes));
    }};
  }

 private:
  void obey(const std::string& how) {
    if (json::text_of(self_.settings(), "fixed") == "yes") return;
    if (how == "actor") self_.spawn([] { crash("null"); });
    crash(how);
  }

  service::Self& self_;
};

class CrashingSource final : public integration::Adapter {
 public:
  integration::AdapterTraits traits() const override { return {.has_source = true}; }
  Result<integration::Page> fetch(const std::string&, std::size_t) override { std::abort(); }
  Result<std::vector<json::Value>> decode(const integration::RawMessage&) override {
    return std::vector<json::Value>{};
  }
};

}  // namespace

MAINSTAY_SERVICES(kinds) {
  kinds.add<Obedient>("obedient");
}

MAINSTAY_ADAPTERS(kinds) {
  kinds.add("crashing", [](const auto&) -> Result<std::unique_ptr<integration::Adapter>> {
    return std::make_unique<CrashingSource>();
  });
}
