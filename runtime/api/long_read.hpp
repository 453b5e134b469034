// Runs long reads, such as reports and CSV exports, in short steps called "slices". Each slice has
// its own read view, so that the HTTP thread can serve other requests in between. Internal to
// runtime/api.
#pragma once

#include <functional>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/api/context.hpp"
#include "runtime/integration/answers/question.hpp"

namespace mainstay::api {

// Returns the value of a query parameter that must be one of `choices`, or "" if it is absent.
// Errors: invalid_argument.
Result<std::string> choice_parameter(const http::Request& request, std::string_view name,
                                     std::initializer_list<std::string_view> choices);

// An answers::Question is a query that can run in slices. A Pose is a function that creates it from
// the request and the first slice's view. `asker` holds the client's permissions and output
// options.
using Pose = std::function<Result<answers::QuestionPtr>(
    const Call& call, const record::StateReader& view, answers::Asker asker)>;
// Runs the query that `pose` creates, and responds with its result. It also handles the parameters
// `level` and `format`.
void answer_question(const CallPtr& call, Pose pose);

// Describes a paginated list route.
struct PagedList {
  std::string field;                 // The JSON field that holds the items of a page.
  std::vector<std::string> columns;  // The first columns of the CSV file.
  Result<http::Response> (*page)(const record::StateReader& view, const http::Request& request);
};
// Reads all pages of the list, and responds with their items as CSV. Without format=csv, it
// responds with the number of items.
void answer_whole_list(const CallPtr& call, PagedList list);

void add_answer_routes(Routes& routes);

}  // namespace mainstay::api
