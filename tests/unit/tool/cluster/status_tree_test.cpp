#include "runtime/tool/cluster/status_tree.hpp"

#include <gmock/gmock.h>

#include "runtime/base/json.hpp"

namespace mainstay::tool {
namespace {

TEST(StatusTreeTest, ActorsAreIndentedBelowTheirSupervisorsAndAStaleReportIsHidden) {
  // The service "services" has the name of its own supervisor.
  const json::Value nodes = json::parse(R"({"nodes":[
      {"id":1,"state":"ready","report":{"actors":[
          {"name":"services","supervisor":"node","state":"running"},
          {"name":"log","supervisor":"replication","state":"running"},
          {"name":"services","supervisor":"services","state":"failed","pid":7,"restarts":2,
           "last_end":"out of\nmemory"}]}},
      {"id":2,"state":"unknown","report":{"actors":[{"name":"old","supervisor":"node"}]}}]})")
                                .value();
  EXPECT_EQ(supervision_text(nodes),
            "ACTOR                 STATE    RESTARTS  LAST END\n"
            "node 1\n"
            "  replication\n"
            "    log               running  0\n"
            "  services            running  0\n"
            "    services (pid 7)  failed   2         out of memory\n"
            "node 2                unknown\n");
  EXPECT_THAT(json::to_text(supervision_json(nodes)),
              testing::EndsWith(R"({"node":2,"actors":null}])"));
}

}  // namespace
}  // namespace mainstay::tool
