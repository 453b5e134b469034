// A fake node whose responses a test can replace, for states that only a running cluster reaches.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "runtime/net/http/problem.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {

// A request is written as "METHOD target", followed by its body if it has one.
class ScriptedNodeTest : public ToolTest {
 protected:
  ScriptedNodeTest() {
    http::ServerOptions options;
    options.listen = {"127.0.0.1", 0};
    options.threads = 1;
    auto started =
        http::Server::start(options, sys::system_clock(),
                            [this](http::Request request, const http::Responder& responder) {
                              serve(std::move(request), responder);
                            });
    server_ = std::move(started.value());
  }

  static http::Response reply(std::string body) {
    return http::json_response(200, std::move(body));
  }
  static http::Response refusal(Errc code) { return http::problem({code, "planted"}); }
  // Requests that start with `prefix` get these responses in order, and the last response repeats.
  // The longest matching prefix is used. All other requests go to the fake node.
  void script(const std::string& prefix, std::deque<http::Response> responses) {
    const std::lock_guard lock{mutex_};
    scripts_[prefix] = std::move(responses);
  }
  // Returns the requests received since the last call, except for GET requests.
  std::vector<std::string> take_writes() {
    const std::lock_guard lock{mutex_};
    return std::exchange(writes_, {});
  }
  std::string last_header(const char* name) {
    const std::lock_guard lock{mutex_};
    return std::string{headers_.find(name).value_or("")};
  }

  std::string address() const { return to_string(server_->endpoint()); }
  // Runs the tool and expects the exit code. Runs of spaces in the output are collapsed to one
  // space.
  Ran exits(int code, const std::vector<std::string>& arguments) {
    Ran ran = run_tool(arguments, {{"MAINSTAY_ENDPOINTS", address()}});
    EXPECT_EQ(ran.code, code) << testing::PrintToString(arguments) << ": " << ran.out << ran.err;
    const auto are_spaces = [](char a, char b) { return a == ' ' && b == ' '; };
    for (std::string* text : {&ran.out, &ran.err})
      text->erase(std::unique(text->begin(), text->end(), are_spaces), text->end());
    return ran;
  }

 private:
  void serve(http::Request request, const http::Responder& responder) {
    std::string line = std::string{to_string(request.method)} + " " + request.target;
    if (!request.body.view().empty()) line.append(" ").append(request.body.view());
    const std::lock_guard lock{mutex_};
    headers_ = request.headers;
    if (request.method != http::Method::get) writes_.push_back(line);
    const auto found = std::find_if(scripts_.rbegin(), scripts_.rend(), [&line](const auto& one) {
      return line.starts_with(one.first);
    });
    if (found == scripts_.rend()) return node_.router(std::move(request), responder);
    responder.answer(http::Response{found->second.front()});
    if (found->second.size() > 1) found->second.pop_front();
  }

  std::mutex mutex_;
  std::map<std::string, std::deque<http::Response>> scripts_;
  std::vector<std::string> writes_;
  http::Headers headers_;
  std::unique_ptr<http::Server> server_;  // Comes last, so that it stops first.
};

}  // namespace mainstay::tool
