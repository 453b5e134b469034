#include "runtime/cluster/node_report.hpp"

#include <gtest/gtest.h>

#include "tests/unit/operations/doctor/three_nodes.hpp"

namespace mainstay::cluster {
namespace {

TEST(NodeReport, KeepsEveryField) {
  NodeReport report = doctor::healthy_report(2);
  report.samples["mainstay_links_refused_total{reason=\"stranger\"}"] = 1.5e20;
  report.history = "h";
  const NodeReport read = decode_node_report(encode(report)).value();
  EXPECT_EQ(read.samples, report.samples);
  EXPECT_EQ(encode(read), encode(report));
}

TEST(NodeReport, AnyErrorTextOfAnActorCanBeSent) {
  NodeReport report = doctor::healthy_report(2);
  report.view.actors[0].last_end = "\xff\xe4";
  EXPECT_TRUE(decode_node_report(encode(report)));
}

TEST(NodeReport, WhatIsMissingIsNotHealthy) {
  for (const char* text : {"", "[]", "{}", R"({"view":{}})"})
    EXPECT_FALSE(decode_node_report(text)) << text;
  const NodeReport bare = decode_node_report(R"({"view":{"node":2},"later":1})").value();
  EXPECT_EQ(state_of(bare.view, is_ready(bare.checks)), NodeState::not_ready);
}

}  // namespace
}  // namespace mainstay::cluster
