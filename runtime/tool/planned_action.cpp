#include "runtime/tool/planned_action.hpp"

namespace mainstay::tool {

Result<json::Value> post_json(Run& run, const std::string& target, const std::string& body) {
  http::Call call{http::Method::post, target};
  if (!body.empty()) {
    call.headers.emplace_back("Content-Type", "application/json");
    call.body = Bytes{body};
  }
  TRY_ASSIGN(const http::Reply reply, run.ask(call));
  return object_of(reply);
}

void print_plan_warnings(const Run& run, const json::Value& plan) {
  for (const json::Value& effect : items_at(plan, "effects"))
    if (flag_at(effect, "warning")) print_notice(run, text_of(effect, "text"));
}

int print_planned_action(const Run& run, const json::Value& plan) {
  print_plan_warnings(run, plan);
  return print(run, plan, "would " + text_of(plan, "plan"));
}

Result<int> print_action_preview(Run& run, const std::string& target, const std::string& body) {
  TRY_ASSIGN(const json::Value plan, post_json(run, target + "?dry_run=true", body));
  return print_planned_action(run, plan);
}

Result<int> run_planned_action(Run& run, Write action) {
  if (!action.body.empty()) action.content_type = "application/json";
  if (run.plan) action.target += "?dry_run=true";
  TRY_ASSIGN(const http::Reply reply, send_write(run, std::move(action)));
  TRY_ASSIGN(const json::Value response, object_of(reply));
  if (const json::Value* refusal = json::find(response, "refusal", json::Type::object))
    return fail(errc_of(text_of(*refusal, "code")).value_or(Errc::conflict),
                text_of(*refusal, "detail"));
  if (run.plan) return print_planned_action(run, response);
  print_plan_warnings(run, response);
  return print(run, response, text_of(response, "result"));
}

}  // namespace mainstay::tool
