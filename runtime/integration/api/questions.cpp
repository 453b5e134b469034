#include "runtime/integration/api/questions.hpp"

#include <memory>
#include <utility>

#include "runtime/integration/api/flows.hpp"

namespace mainstay::api {

namespace {

class QuestionRead final : public LongRead {
 public:
  explicit QuestionRead(answers::QuestionPtr question) : question_{std::move(question)} {}

  Result<bool> advance(const record::StateReader& view) override {
    return question_->advance(view);
  }
  http::Response response() const override {
    http::Response made = http::json_response(200, question_->body());
    if (question_->asker().wants_csv) {
      made.content_type = "text/csv; charset=utf-8";
      made.headers.emplace_back("Mainstay-Complete", question_->is_complete() ? "true" : "false");
    }
    return made;
  }

 private:
  const answers::QuestionPtr question_;
};

// A query that collects the items of a list as rows, one page per slice.
class WholeList final : public answers::Question {
 public:
  WholeList(answers::Asker who, const Call& call, const PagedList& list)
      : Question{std::move(who)}, pages_{call, list} {
    set_columns(list.columns);
    then([this] { return take_page(); });
  }

 private:
  // Reads one page, and returns true if it was the last page.
  bool take_page() {
    // Spending the slice's whole budget ends the slice after this page.
    spend(answers::slice_cost);
    const auto is_last = pages_.read_next(view(), [this](json::Raw item) { take_item(item); });
    if (!is_last) give_up(is_last.error());
    return is_last.value_or(true);
  }

  // Each field is parsed separately. A record may already be nested as deeply as the parser allows,
  // so the enclosing item could exceed that limit.
  void take_item(json::Raw item) {
    json::Value row = json::Value::object();
    item.fields([&row](std::string_view name, json::Raw value) {
      row.set(std::string{name},
              json::parse(value.source()).value_or(json::string_value(value.source())));
    });
    add_row(row);
  }

  PageReader pages_;
};

// The result refers to the call, which must outlive it.
Result<answers::Asker> asker_of(const Call& call) {
  TRY_ASSIGN(const std::string format, choice_parameter(call.request, "format", {"json", "csv"}));
  TRY_ASSIGN(const std::string names, choice_parameter(call.request, "names", {"true", "false"}));
  const auto may_see = [&call](std::string_view name) { return call.principal.may_see(name); };
  return answers::Asker{may_see, format == "csv", names == "true", call.context->clock.wall(),
                        adapter_definitions(*call.context)};
}

}  // namespace

void answer_question(const CallPtr& call, Pose pose) {
  answer_in_slices(call,
                   [ask = std::move(pose)](const Call& asked,
                                           const record::StateReader& view) -> Result<LongReadPtr> {
                     TRY_ASSIGN(answers::Asker asker, asker_of(asked));
                     TRY_ASSIGN(answers::QuestionPtr question, ask(asked, view, std::move(asker)));
                     return LongReadPtr{std::make_unique<QuestionRead>(std::move(question))};
                   });
}

void answer_list_as_csv(const CallPtr& call, const PagedList& list) {
  answer_question(
      call, [list](const Call& asked, const record::StateReader&, answers::Asker asker) {
        return answers::QuestionPtr{std::make_shared<WholeList>(std::move(asker), asked, list)};
      });
}

}  // namespace mainstay::api
