// Tests the command `adapter check`, with an HTTP API as the external system.
#include <string>

#include "tests/unit/tool/scripted_node.hpp"

namespace mainstay::tool {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class AdapterPollTest : public ScriptedNodeTest {
 protected:
  std::string define(
      const std::string& settings,
      const std::string& types = "thing = {mapping = 'in.json', messages = 'events'}") {
    write_file("in.json", R"({"mapping":"in","version":1,"records":[{"collection":"things",
        "key":"/no","value":{"n":{"$decimal":"/n"}}}]})");
    return write_file("shop.toml",
                      "kind = 'http'\nsource = {types = {" + types +
                          "}}\n[settings]\nurl = 'http://" + address() + "'\n" +
                          "poll = [{type = 'thing', path = '/things', paging = 'none'}]\n" +
                          settings);
  }
};

TEST_F(AdapterPollTest, TheWaitingItemsAreMapped) {
  script("GET /health", {reply("{}")});
  script("GET /things", {reply(R"([{"id":"1","no":"A","n":1}])")});
  EXPECT_THAT(exits(0, {"adapter", "check", define("probe = '/health'")}).out,
              AllOf(HasSubstr("source of thing: 1 message, 0 rejected"), HasSubstr("things/A")));
  script("GET /things", {reply(R"([{"no":"A","n":1}])")});
  EXPECT_THAT(exits(1, {"adapter", "check", define("")}).out,
              AllOf(HasSubstr("the adapter has no probe"), HasSubstr("an item has no ID")));
  EXPECT_THAT(take_writes(), testing::IsEmpty());
}

TEST_F(AdapterPollTest, AFailingSystemIsAnError) {
  script("GET /", {http::json_response(500, "{}")});
  EXPECT_THAT(exits(7, {"adapter", "check", define("probe = '/health'")}).out,
              HasSubstr("error connection: GET /health"));
  EXPECT_THAT(exits(7, {"adapter", "check", define("")}).out, HasSubstr("error source of thing"));
}

TEST_F(AdapterPollTest, ASampleNeedsItsTypeIfThereAreSeveral) {
  script("GET /things", {reply("[]")});
  const std::string entry = "{mapping = 'in.json', messages = 'events'}";
  const std::string file = define("", "thing = " + entry + ", other = " + entry);
  const std::string sample = write_file("sample.json", R"({"no":"B","n":2})");
  EXPECT_THAT(exits(2, {"adapter", "check", file, sample}).err, HasSubstr("--type"));
  EXPECT_THAT(exits(1, {"adapter", "check", file, sample, "--type", "thing"}).out,
              HasSubstr("things/B"));
}

}  // namespace
}  // namespace mainstay::tool
