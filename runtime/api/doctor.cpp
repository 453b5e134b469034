// The route GET /v1/doctor, which runs the doctor's checks that need no access to the host machine.
// The doctor looks for problems in the cluster and suggests fixes.
//
// The checks work on "evidence", which consists of the nodes' status reports and the responses of
// other API routes. The node calls these routes in its own process, through LocalReader. A source
// that cannot be read is noted as `unseen`, and appears in the diagnosis as `unchecked`.
#include "runtime/api/doctor.hpp"

#include <deque>
#include <mutex>
#include <optional>
#include <utility>

#include "runtime/api/nodes.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/operations/doctor/collect.hpp"
#include "runtime/operations/doctor/diagnosis.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::api {

namespace {

// Captures the response to a request that the node sends to itself. Local reads never wait for the
// cluster, so finish() can run all posted work on the calling thread.
class LocalExchange final : public http::Exchange {
 public:
  void answer(http::Response response) override {
    const std::lock_guard lock{mutex_};
    response_ = std::move(response);
  }
  void stream(http::Response, std::shared_ptr<http::BodySource>) override {}
  void post(std::function<void()> work) override {
    const std::lock_guard lock{mutex_};
    if (!finished_) work_.push_back(std::move(work));
  }

  // Runs the posted work and returns the response. Returns nullopt if the handler is still waiting
  // for something else.
  std::optional<http::Response> finish() {
    while (const auto work = take_work()) work();
    const std::lock_guard lock{mutex_};
    return response_;
  }

 private:
  std::function<void()> take_work() {
    const std::lock_guard lock{mutex_};
    finished_ = work_.empty();
    if (finished_) return nullptr;
    auto work = std::move(work_.front());
    work_.pop_front();
    return work;
  }

  std::mutex mutex_;  // It guards the members below.
  std::deque<std::function<void()>> work_;
  std::optional<http::Response> response_;
  bool finished_ = false;
};

// Reads data through the public routes with the caller's own token. The findings therefore cannot
// reveal anything that these routes would deny to the caller.
class LocalReader {
 public:
  explicit LocalReader(const Call& call) : headers_{call.request.headers} {
    Routes routes{router_, call.context};
    for (const auto add : {add_collection_routes, add_record_routes, add_service_routes,
                           add_backup_routes, add_upgrade_routes, add_region_routes})
      add(routes);
    call.context->application().add_routes(routes);
  }

  Result<json::Value> get(const std::string& target) const {
    http::Request request;
    request.target = target;
    request.headers = headers_;
    const auto exchange = std::make_shared<LocalExchange>();
    router_(std::move(request), http::Responder{exchange});
    const auto response = exchange->finish();
    if (!response) return fail(Errc::busy, "the node could not read this information at once");
    TRY_ASSIGN(json::Value body, json::parse(response->body.view()));
    if (response->status == 200) return body;
    // The response is a problem document, whose field "type" ends with the name of the error code,
    // as in "/errors/not_found".
    const std::string type = text_of(body, "type");
    return fail(errc_of(type.substr(type.rfind('/') + 1)).value_or(Errc::internal),
                text_of(body, "detail"));
  }

 private:
  http::Router router_;
  const http::Headers& headers_;
};

// Collects the tokens' expiry times. Only an admin may list tokens, but monitoring runs as a reader
// and must be warned before a token expires. Every caller therefore gets the IDs and times, and a
// caller that may read the audit log also gets the names. Sign-in tokens and tokens with a lifetime
// below one day are skipped, because they are meant to expire.
void collect_tokens(const Call& call, doctor::Evidence& evidence) {
  const auto view = call.backend().view();
  if (!view) return evidence.unseen.push_back({"/v1/tokens", view.error().message});
  const bool knows_names = call.principal.may_see(record::system_collection::audit);
  const auto add = [&](std::string_view id, const record::Record& record) {
    if (record.tombstone) return true;
    const auto token = parse_token_record(record.value.view());
    if (!token) {
      evidence.unseen.push_back({"/v1/tokens", token.error().message});
      return true;
    }
    const auto expires = mainstay::time_of(token->expires.value_or(""));
    const WallTime created = mainstay::time_of(token->created).value_or(WallTime{});
    const std::string name = knows_names || id == call.principal.id ? token->name : "";
    // Only a token from single sign-on has a `subject`.
    if (expires && token->subject.empty() && *expires - created >= std::chrono::days{1})
      evidence.tokens.push_back({std::string{id}, name, *expires, created});
    return true;
  };
  (*view)->scan_records(record::system_collection::tokens, "", "", add);
}

// Collects the evidence and runs the checks. `uses_tokens` is true if the node has authentication
// enabled, so that the expiry of tokens matters.
doctor::Diagnosis diagnosis_for(const Call& call, bool strict, bool uses_tokens) {
  const doctor::Survey survey = survey_nodes(*call.context);
  doctor::Evidence evidence = doctor::evidence_of(survey, call.context->clock.wall());
  evidence.strict = strict;
  const LocalReader reader{call};
  const doctor::Fetch fetch = [&reader](const std::string& target) { return reader.get(target); };
  doctor::collect_stored_state(fetch, evidence);
  if (uses_tokens) collect_tokens(call, evidence);
  const auto upgrade = doctor::collect_upgrade(fetch, evidence);
  doctor::Diagnosis diagnosis = doctor::diagnose(survey, evidence);
  if (const auto current = call.backend().check_current(); !current)
    diagnosis.unchecked.push_back(doctor::unchecked_of({"/v1/doctor", current.error().message}));
  if (!upgrade)
    diagnosis.unchecked.push_back(doctor::unchecked_of(
        {"/v1/upgrade", upgrade.error().message, upgrade.error().code == Errc::forbidden}));
  return diagnosis;
}

void show_diagnosis(const CallPtr& call) {
  const auto strict = [&call]() -> Result<bool> {
    TRY(check_query(call->request, {"strict"}));
    return switch_parameter(call->request, "strict");
  }();
  if (!strict) return call->refuse(strict.error());
  const doctor::Diagnosis diagnosis =
      diagnosis_for(*call, *strict, call->context->options.auth_enabled);
  call->answer(http::json_response(200, json::to_text(to_json(diagnosis))));
}

}  // namespace

// Builds the doctor on a private Context that has authentication disabled, so that it can read all
// data without a token. That is safe, because only the returned function can reach that Context's
// routes.
std::function<doctor::Diagnosis()> own_doctor(Backend& backend, const sys::Clock& clock,
                                              ApiOptions options) {
  const bool uses_tokens = std::exchange(options.auth_enabled, false);
  const auto context = std::make_shared<const Context>(Context{backend, clock, std::move(options)});
  return [context, uses_tokens] {
    const Call call{
        context,   {},           http::Responder{std::make_shared<LocalExchange>()},
        anybody(), Role::reader, context->clock.monotonic() + context->options.deadline_default};
    call.answer({});  // The call has no client, so it gets an empty response at once.
    return diagnosis_for(call, true, uses_tokens);
  };
}

void add_doctor_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/doctor", show_diagnosis);
}

}  // namespace mainstay::api
