// Measures the integration hub's cost per inbound message. The benchmark runs the entire intake
// into tables in memory.
#include <benchmark/benchmark.h>

#include "runtime/integration/hub/inbound/intake.hpp"
#include "tests/unit/integration/hub/hub_lab.hpp"

namespace mainstay::bench {
namespace {

std::string wide_order(std::uint64_t number, std::int64_t fields) {
  std::string text = R"({"id":"O-)" + std::to_string(number) + R"(","seq":"1","state":"confirmed")";
  for (std::int64_t i = 3; i < fields; ++i)
    text += ",\"field_" + std::to_string(i) + "\":\"value " + std::to_string(i) + "\"";
  return text + "}";
}

void hub_intake(benchmark::State& state) {
  using namespace integration;
  constexpr std::uint64_t at_once = 100;
  Executioner executioner;
  LabHub cluster{executioner};
  cluster.declare("orders");
  LabCounterpart counterpart;
  LabAdapter adapter{counterpart, executioner};
  const AdapterDefinition definition = lab_definition();
  const AdapterEpoch epoch = cluster.begin("erp");
  Intake intake{definition, epoch, adapter, cluster};
  std::uint64_t number = 0;
  for (auto _ : state) {
    state.PauseTiming();
    std::vector<Incoming> messages;
    for (std::uint64_t i = 0; i < at_once; ++i) {
      RawMessage message = order_message("O-" + std::to_string(++number), "1");
      message.body = wide_order(number, state.range(0));
      messages.push_back({std::move(message)});
    }
    state.ResumeTiming();
    benchmark::DoNotOptimize(intake.take(std::move(messages), {}));
  }
  state.SetItemsProcessed(static_cast<std::int64_t>(number));
}
BENCHMARK(hub_intake)->Arg(20)->Arg(200);

}  // namespace
}  // namespace mainstay::bench
