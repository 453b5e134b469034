// An adapter with a common bug, which the crash test kit must find. The adapter declares that its
// external system drops duplicates. That system is a file to which lines are appended, so it does
// not.
#include <chrono>
#include <fstream>
#include <string>
#include <thread>

#include "runtime/integration/adapter.hpp"

namespace {

using namespace mainstay;
using namespace mainstay::integration;

constexpr std::chrono::milliseconds answer_time{20};

class Careless final : public Adapter {
 public:
  explicit Careless(std::string out) : out_{std::move(out)} {}

  AdapterTraits traits() const override { return {false, true, true}; }

  Result<std::vector<json::Value>> decode(const RawMessage& /*message*/) override {
    return fail(Errc::unsupported, "there is no source");
  }

  EffectResult apply(const Effect& effect) override {
    std::ofstream file{out_, std::ios::app};
    file << effect.key << std::endl;
    if (!file) return EffectResult::failed(Verdict::unknown, "cannot write " + out_);
    // This simulates a slow response. The operation has taken effect, but the hub has not recorded
    // that yet.
    std::this_thread::sleep_for(answer_time);
    return EffectResult::done();
  }

 private:
  const std::string out_;
};

}  // namespace

MAINSTAY_ADAPTERS(kinds) {
  kinds.add("careless", [](const AdapterContext& context) -> Result<std::unique_ptr<Adapter>> {
    const json::Value* out = context.settings.find("out");
    if (out == nullptr) return fail(Errc::invalid_argument, "settings.out: a file is expected");
    return std::make_unique<Careless>(out->text());
  });
}
