// Runs the queries of runtime/integration/answers as long reads of the API.
#pragma once

#include <functional>

#include "runtime/api/long_read.hpp"
#include "runtime/integration/answers/question.hpp"

namespace mainstay::api {

// An answers::Question is a query that can run in slices. A Pose is a function that creates it from
// the request and the first slice's view. `asker` holds the client's permissions and output
// options.
using Pose = std::function<Result<answers::QuestionPtr>(
    const Call& call, const record::StateReader& view, answers::Asker asker)>;
// Runs the query that `pose` creates, and responds with its result. It also handles the parameters
// `level`, `format` and `names`.
void answer_question(const CallPtr& call, Pose pose);

// Reads all pages of the list, and responds with their items as CSV.
void answer_list_as_csv(const CallPtr& call, const PagedList& list);

}  // namespace mainstay::api
