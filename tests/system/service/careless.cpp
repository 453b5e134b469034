// A service and an adapter with ordinary programming mistakes, for supervision_test.py. This file
// also compiles against release 0.6.0.
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <future>
#include <stdexcept>

#include <spawn.h>

#include "actors/kit/service.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/record/rows.hpp"

using namespace mainstay;

namespace {

void block() {
  std::promise<void>{}.get_future().wait();
}

bool is_release(const std::string& release) {
  const char* running = std::getenv("LAB_RELEASE");
  return running != nullptr && release == running;
}

// For each record in `requests`, performs the action that its key names and then writes a record to
// `answers`.
class Careless {
 public:
  explicit Careless(service::Self& self) : self_{self} {}

  caf::behavior make_behavior() {
    if (is_release(json::text_of(self_.settings(), "fails_under")) ||
        json::text_of(self_.settings(), "fails_on") ==
            std::to_string(self_.cluster().standing().self.value))
      throw std::runtime_error{"planted failure"};
    self_.follow({"requests"});
    return {[this](const service::Changes& changes) {
      record::Command answers;
      for (const service::Change& change : changes.changes)
        answers.actions.push_back(
            record::put_action("answers", change.key, obey(change.key, change.value)));
      service::must_accept(self_.finish(changes, std::move(answers)));
    }};
  }

 private:
  json::Value obey(const std::string& what, const json::Value& value) {
    if (what == "hang-once" && std::filesystem::create_directory(value.text())) block();
    if (what == "block-threads") {
      for (int i = 0; i < 3; ++i) self_.spawn([] { block(); });
      self_.cluster().read_barrier({}, std::chrono::steady_clock::now() + std::chrono::seconds{5},
                                   [](const auto&) { block(); });
    }
    return json::Value::number(what == "start-process" ? start_process() : 0);
  }

  static int start_process() {
    posix_spawnattr_t attributes;
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
    std::string program = "sleep", seconds = "300";
    const std::vector<char*> words{program.data(), seconds.data(), nullptr};
    pid_t pid = 0;
    posix_spawnp(&pid, words[0], nullptr, &attributes, words.data(), &words.back());
    return pid;
  }

  service::Self& self_;
};

class EmptySource final : public integration::Adapter {
 public:
  integration::AdapterTraits traits() const override { return {.has_source = true}; }
  Result<integration::Page> fetch(const std::string&, std::size_t) override {
    return integration::Page{};
  }
  Result<std::vector<json::Value>> decode(const integration::RawMessage&) override {
    return std::vector<json::Value>{};
  }
};

}  // namespace

MAINSTAY_SERVICES(kinds) {
  kinds.add<Careless>("careless");
}

// The first adapter that a process creates is only used to validate the definition, so its creation
// always succeeds.
MAINSTAY_ADAPTERS(kinds) {
  kinds.add("careless",
            [](const integration::AdapterContext& context)
                -> Result<std::unique_ptr<integration::Adapter>> {
              static std::atomic<int> made{0};
              if (made++ > 0 && is_release(json::text_of(context.settings, "fails_under")))
                return fail(Errc::internal, "planted failure");
              return std::make_unique<EmptySource>();
            });
}
