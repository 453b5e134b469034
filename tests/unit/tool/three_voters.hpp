// A test fixture with a healthy cluster of three fake voting nodes. Node 1 is the leader.
#pragma once

#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {

class ThreeVotersTest : public ToolTest {
 protected:
  ThreeVotersTest() {
    api::ClusterView shared;
    shared.formed = shared.takes_part = true;
    shared.leader = NodeId{1};
    shared.commit = shared.applied = shared.checked_index = 500;
    shared.voters = shared.voters_taking_part = 3;
    for (std::uint64_t id = 1; id <= 3; ++id) {
      shared.members.push_back(member_view(id, id, true, "host-" + std::to_string(id) + ":7401",
                                           voter(id).address(), true));
      shared.members.back().match = 500;
      shared.members.back().takes_part = true;
    }
    for (std::uint64_t id = 1; id <= 3; ++id) {
      view(id) = shared;
      view(id).self = NodeId{id};
      view(id).incarnation = Incarnation{id};
      view(id).boot = BootId{id};
      view(id).role = id == 1 ? "leader" : "follower";
    }
  }

  FakeNode& voter(std::uint64_t id) { return id == 1 ? node_ : id == 2 ? second_ : third_; }
  api::ClusterView& view(std::uint64_t id) { return voter(id).backend.cluster_view; }
  void set_taking_part(std::uint64_t id, bool takes_part) {
    view(1).members[id - 1].takes_part = view(id).takes_part = takes_part;
    for (std::uint64_t other = 1; other <= 3; ++other)
      view(other).voters_taking_part = takes_part ? 3 : 2;
  }
  Ran tool_while(const std::vector<std::string>& arguments, const std::function<void()>& pause) {
    return run_tool(arguments, {{"MAINSTAY_ENDPOINTS", node_.address()}}, "", false,
                    [&pause](Millis) { pause(); });
  }

 private:
  FakeNode second_, third_;
};

}  // namespace mainstay::tool
