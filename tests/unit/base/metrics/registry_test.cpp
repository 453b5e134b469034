#include "runtime/base/metrics/registry.hpp"

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <sstream>
#include <string>

#include <gtest/gtest.h>

#include "runtime/base/metrics/families.hpp"
#include "runtime/base/metrics/node_metrics.hpp"

namespace mainstay::metrics {
namespace {

TEST(RegistryTest, SameNameAndLabelsIsTheSameInstrument) {
  Registry registry;
  registry.make<Counter>("mainstay_a_total", "A", {{"x", "1"}}).add();
  registry.make<Counter>("mainstay_a_total", "A", {{"x", "1"}}).add(2);
  registry.make<Counter>("mainstay_a_total", "A", {{"x", "2"}}).add();
  EXPECT_EQ(registry.make<Counter>("mainstay_a_total", "A", {{"x", "1"}}).value(), 3);
  const std::string text = registry.text();
  EXPECT_NE(text.find("# HELP mainstay_a_total A\n"), std::string::npos);
  EXPECT_NE(text.find("mainstay_a_total{x=\"2\"} 1\n"), std::string::npos);
}

TEST(RegistryTest, SamplesHaveTheNamesOfTheText) {
  Registry registry;
  registry.make<Counter>("a_total", "A", {{"x", "1"}, {"y", "2"}}).add(3);
  registry.make<Gauge>("b", "B").set(4);
  registry.make<Gauge>("unwanted", "U").set(1);
  registry.make<Histogram>("c", "C").observe(5);
  const std::string_view names[] = {"a_total", "b", "c_count", "c_sum", "unknown"};
  EXPECT_EQ(registry.samples(names),
            (Samples{{R"(a_total{x="1",y="2"})", 3}, {"b", 4}, {"c_count", 1}, {"c_sum", 5}}));
}

std::string all_instruments() {
  NodeMetrics metrics{"0.5.0"};
#define ONE(member, kind, name, meaning)
#define EACH(family, kind, name, meaning, ...) family(metrics.registry, __VA_ARGS__);
#include "runtime/base/metrics/metrics.def"
#undef ONE
#undef EACH
  link_up(metrics.registry, "2").set(1);
  metrics.log_write.observe(0.0002);
  return metrics.registry.text();
}

TEST(NodeMetricsTest, PassesPromtool) {
  // If promtool is not installed, the ./check script unpacks it into build/tools.
  // NOLINTNEXTLINE(bugprone-command-processor): The test writes the command.
  FILE* pipe = popen("PATH=$PATH:build/tools promtool check metrics", "w");
  ASSERT_NE(pipe, nullptr);
  const std::string text = all_instruments();
  std::fwrite(text.data(), 1, text.size(), pipe);
  EXPECT_EQ(pclose(pipe), 0);
}

TEST(NodeMetricsTest, ObservationsShowInTheText) {
  const std::string text = all_instruments();
  EXPECT_NE(text.find("mainstay_log_write_seconds_count 1\n"), std::string::npos);
  EXPECT_NE(text.find("mainstay_link_up{peer=\"2\"} 1\n"), std::string::npos);
  EXPECT_NE(text.find("mainstay_build_info{version=\"0.5.0\"} 1\n"), std::string::npos);
}

TEST(NodeMetricsTest, TheDocumentIsTheTable) {
  if (std::getenv("MAINSTAY_REWRITE") != nullptr)
    std::ofstream{"docs/metrics.md"} << metrics_document();
  std::ifstream file{"docs/metrics.md"};
  std::ostringstream text;
  text << file.rdbuf();
  EXPECT_EQ(text.str(), metrics_document()) << "MAINSTAY_REWRITE=1 metrics_test writes it again";
}

}  // namespace
}  // namespace mainstay::metrics
