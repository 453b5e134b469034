// A fake external system with an HTTP API, whose responses the test defines, and a fixture that
// creates HTTP adapters for it.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "actors/adapters/http/http_adapter.hpp"
#include "runtime/net/http/server.hpp"
#include "runtime/net/http/target.hpp"
#include "tests/actor/adapters/adapter_fixture.hpp"

namespace mainstay::adapters {

inline std::string header(const http::Request& request, std::string_view name) {
  return std::string{request.headers.find(name).value_or("")};
}

// Returns the decoded value of a query parameter, or an empty string if it is absent.
inline std::string query_value(const http::Request& request, std::string_view name) {
  const std::size_t mark = request.target.find('?');
  if (mark == std::string::npos) return {};
  const auto query = http::parse_query(std::string_view{request.target}.substr(mark + 1));
  for (const auto& [each, value] : query.value())
    if (each == name) return value;
  return {};
}

// A fake external system on a loopback port. It responds by calling the test's function, and
// records every request. If that function returns the status 0, no response is sent.
class Counterpart {
 public:
  using Answer = std::function<http::Response(const http::Request&)>;
  explicit Counterpart(Answer answer) : answer_{std::move(answer)} {
    http::ServerOptions options;
    options.listen = {"127.0.0.1", 0};
    server_ = std::move(
        http::Server::start(options, sys::system_clock(),
                            [this](http::Request request, const http::Responder& responder) {
                              http::Response response = answer_(request);
                              {
                                const std::lock_guard lock{mutex_};
                                asked_.push_back(std::move(request));
                              }
                              if (response.status == 0) {
                                held_.push_back(responder);  // The client never gets a response.
                                return;
                              }
                              responder.answer(std::move(response));
                            })
            .value());
  }
  std::string url() const { return "http://" + to_string(server_->endpoint()) + "/api"; }
  std::vector<std::string> targets() {
    const std::lock_guard lock{mutex_};
    std::vector<std::string> all;
    all.reserve(asked_.size());
    for (const auto& request : asked_) all.push_back(request.target);
    return all;
  }
  http::Request last() {
    const std::lock_guard lock{mutex_};
    return asked_.back();
  }

 private:
  Answer answer_;
  std::mutex mutex_;
  std::vector<http::Request> asked_;
  std::vector<http::Responder> held_;  // Only the server's thread uses this.
  std::unique_ptr<http::Server> server_;
};

class HttpAdapterTest : public FolderTest {
 protected:
  // A list without `paging` gets the method "link".
  std::unique_ptr<integration::Adapter> make(const std::string& settings) const {
    integration::AdapterContext context;
    context.name = "test";
    context.directory = root_.string();
    context.settings = json_of(settings);
    for (const char* name : {"poll", "observe"})
      if (json::Value* lists = context.settings.find(name))
        for (json::Value& list : lists->items())
          if (list.find("paging") == nullptr) list.set("paging", json::Value::string("link"));
    context.call_timeout = Millis{2'000};
    auto made = make_http_adapter(context);
    EXPECT_TRUE(made) << to_string(made.error());
    return made ? std::move(*made) : nullptr;
  }
  // Returns the configuration error for these settings, or "accepted" if they are valid.
  std::string error_for(const std::string& settings) const {
    integration::AdapterContext context;
    context.directory = root_.string();
    context.settings = json_of(settings);
    const auto made = make_http_adapter(context);
    return made ? std::string{"accepted"} : made.error().message;
  }
  // Creates an adapter for `server`. `more` holds additional JSON fields for the settings.
  std::unique_ptr<integration::Adapter> make(const Counterpart& server,
                                             const std::string& more) const {
    return make(R"({"url":")" + server.url() + "\"," + more + "}");
  }
  // Reads all pages of one poll into `inbox_`. Returns the error message, or an empty string on
  // success.
  std::string read_pass(integration::Adapter& adapter) {
    for (int i = 0; i < 100; ++i) {
      const auto page = adapter.fetch(inbox_.position, 100);
      if (!page) return page.error().message;
      inbox_.commit(*page);
      if (!page->more) return "";
    }
    return "the pass does not end";
  }
  Inbox inbox_;
};

}  // namespace mainstay::adapters
