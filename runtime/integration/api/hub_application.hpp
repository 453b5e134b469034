// The integration hub as an application of the HTTP API. A program puts it into
// ApiOptions::application to serve the hub's routes.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "runtime/api/application.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::integration {
struct Definitions;
}

namespace mainstay::api {

struct SampleFile;

// What the hub's routes need from the node besides its records. Each function may be empty, and
// must be thread-safe.
struct HubOptions {
  // Returns this node's adapter definitions.
  std::function<std::shared_ptr<const integration::Definitions>()> adapters = {};
  // Returns the files of an adapter that `adapters` lists, without secrets.
  std::function<json::Value(const std::string& adapter)> show_definition = {};
  // Tests a sample file against an adapter's definition, and passes the result to the callback on
  // any thread.
  std::function<void(SampleFile, std::function<void(Result<json::Value>)>)> test_sample = {};
};

// The result caches stored data, so it must be used with only one Backend.
std::shared_ptr<const Application> hub_application(HubOptions options = {});

}  // namespace mainstay::api
