// A gateway that has lost its route to the external system responds to every lookup with 404, in
// any format. This file distinguishes that from the external system's own 404. It uses the
// following evidence, strongest first:
//
// - The same lookup still finds another operation that is known to be applied.
// - Another request reaches the API.
// - The response matches the "not found" response that was recorded before the operation was sent.
// - The text of the response, if there is no other evidence.
//
// Even the external system's own 404 proves nothing if that system removes finished objects. In
// that case, a call may be retried only if the system has explicitly rejected ("declined") it.
//
// ask_lookup() is the entry point, and is_routed() weighs the evidence. They use these helpers:
//
//   HttpCalls        sends requests to the external system
//   HttpOut          holds the settings for one type of operation, including its lookup
//   lookup_call()    builds the lookup request for an operation
//   was_applied()    decides whether the body of a response contains the operation
//   classify_body()  applies the configured rules, such as `missing` and `busy`, to a body
//   names_gateway()  recognizes the texts with which common gateways report a missing route
#include "actors/adapters/http/absence.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "actors/adapters/http/gateways.hpp"
#include "actors/adapters/http/operations.hpp"
#include "actors/adapters/http/proof.hpp"
#include "runtime/base/ascii.hpp"

namespace mainstay::adapters {

namespace {

using integration::Effect;

bool is_not_found(const http::Reply& reply) {
  return reply.status == 404 || reply.status == 410;
}

// Returns true if the response has a known gateway's text, is an HTML page, or starts with "404
// page not found". The Traefik proxy sends that text, although any Go application does too.
bool looks_like_gateway(const http::Reply& reply) {
  return names_gateway(reply) || is_page(reply.body) ||
         reply.body.starts_with("404 page not found");
}

// Normalizes a response to its status and words, without times, IDs and the operation's key.
std::string form_of_reply(const http::Reply& reply, const Effect& effect) {
  constexpr std::size_t compared_bytes_max = 1'024;
  const std::string_view body = reply.body;
  std::string form = std::to_string(reply.status);
  for (std::size_t at = 0; at < body.size() && form.size() < compared_bytes_max;) {
    const std::size_t end = std::min(body.find_first_of(" \t\r\n\"'<>", at), body.size());
    const std::string_view word = body.substr(at, end - at);
    if (std::ranges::none_of(word, is_digit) && word.find(effect.key) == std::string_view::npos)
      form += word;
    at = end + 1;
  }
  return form;
}

// Tests whether `reply`, a 404 or 410 for the lookup of `effect`, is how the external system
// reports absence. It looks up a made-up operation, by appending digits to the real values. Returns
// true if the system reports that absence in a different way, for example as an empty list. `reply`
// then probably came from a gateway.
Result<bool> reports_absence_otherwise(HttpCalls& calls, const HttpOut& out, const Effect& effect,
                                       const http::Reply& reply) {
  const Substitutions real = as_text(fillings_of(effect));
  const Substitutions unused =
      [&real](std::string_view name) -> Result<std::optional<Substitution>> {
    TRY_ASSIGN(auto filling, real(name));
    if (filling && name != "type") filling = Substitution{filling->text + "0987"};
    return filling;
  };
  const auto call = query_call(out.lookup, out.lookup_body, unused);
  if (!call) return false;
  TRY_ASSIGN(const http::Reply other, calls.call(*call));
  if (is_not_found(other)) return looks_like_gateway(reply) && !looks_like_gateway(other);
  // Returns true for a 200 response that definitely reports "not applied".
  return other.status == 200 && !was_applied(out, effect, other.body).value_or(true);
}

// Returns true if enough of the operation remains to build its lookup. To save space, the hub
// removes the document of an old operation, and possibly its ordering key.
bool can_look_up(const HttpOut& out, const Effect& applied) {
  const std::string lookup = out.lookup + json::to_text(out.lookup_body);
  return !applied.document.is(json::Type::null) ||
         (lookup.find("{/") == std::string::npos &&
          (!applied.subject.empty() || lookup.find("{subject}") == std::string::npos));
}

// Returns true for a 503 from the external system itself. A proxy can also send 503, even after the
// external system has processed the request.
bool is_own_refusal(const http::Reply& reply) {
  const std::string text = lower(reply.body);
  constexpr std::array proxy_words{"upstream", "gateway", "proxy",
                                   "backend",  "timeout", "timed out"};
  return reply.status == 503 && !looks_like_gateway(reply) &&
         std::ranges::none_of(proxy_words, [&text](const char* word) {
           return text.find(word) != std::string::npos;
         });
}

// Returns true if the response shows that the operation is absent. An empty result with status 200
// counts only if the lookup searches for the operation's key and has no `lookup_done` rules.
bool shows_absence(const HttpOut& out, const Effect& effect, const http::Reply& reply) {
  if (reply.status != 200) return is_not_found(reply);
  return out.lookup_done.empty() &&
         (out.lookup + json::to_text(out.lookup_body)).find("{key}") != std::string::npos &&
         !was_applied(out, effect, reply.body).value_or(true);
}

bool was_declined(const Effect& effect, const LookupEvidence& evidence) {
  const auto call = evidence.failed.find(effect.key);
  return call != evidence.failed.end() && call->second.was_declined;
}

// Checks that "not found" is not just the result of a cleanup in the external system. It looks up
// an earlier operation that is known to be applied. If that is missing too, the system removes
// finished objects, and the check fails unless the system rejected this operation's last call.
//
// REQUIRES: the lookup reaches the external system. Errors: outcome_unknown, and those of the HTTP
// calls.
Result<void> check_not_removed(HttpCalls& calls, const HttpOut& out, const Effect& effect,
                               const LookupEvidence& evidence) {
  if (!evidence.find_applied) return {};
  const auto failed = evidence.failed.find(effect.key);
  std::optional<Effect> earlier =
      failed == evidence.failed.end() ? std::nullopt : failed->second.earlier;
  if (!earlier) {
    TRY_ASSIGN(earlier, evidence.find_applied(effect));
  }
  if (!evidence.removes && earlier && earlier->key != effect.key && can_look_up(out, *earlier))
    if (const auto call = lookup_call(out, *earlier)) {
      TRY_ASSIGN(const http::Reply reply, calls.call(*call));
      if (reply.status >= 500 || (is_not_found(reply) && names_gateway(reply)))
        return fail(Errc::unavailable, name_of(*call) + ": " + status_text(reply));
      evidence.removes = shows_absence(out, *earlier, reply);
    }
  if (!evidence.removes || was_declined(effect, evidence)) return {};
  return fail(Errc::outcome_unknown,
              "the lookup does not find this operation, but the external system removes finished "
              "objects, so it may have been applied. Check the external system. If the operation "
              "is missing, replay the dead letter. Otherwise, discard it");
}

// Returns whether the lookup finds another operation that is known to be applied. Returns nullopt
// if there is no such operation.
Result<std::optional<bool>> finds_applied(HttpCalls& calls, const HttpOut& out,
                                          const Effect& effect, const LookupEvidence& evidence) {
  std::optional<Effect> stored;
  if (evidence.find_applied) {
    TRY_ASSIGN(stored, evidence.find_applied(effect));
  }
  std::optional<bool> found;
  for (const std::optional<Effect>& applied : {evidence.applied, stored}) {
    if (!applied || applied->key == effect.key || found == true) continue;
    const auto call = lookup_call(out, *applied);
    if (!call || !can_look_up(out, *applied)) continue;
    TRY_ASSIGN(const http::Reply reply, calls.call(*call));
    found = static_cast<bool>(check_answer(reply, calls.endpoint().answers, ""));
  }
  return found;
}

// Returns true if the evidence shows that `reply`, a 404 or 410 for the lookup of `effect`, came
// from the external system and not from a gateway. The first step that applies decides:
//
//   1. The lookup finds another, applied operation. The route works.
//   2. The response equals the recorded "not found" response, and is credible. It is accepted.
//   3. The lookup is a search, and the response is unfamiliar. It is not trusted.
//   4. No other path of the API is known. The response is accepted if nothing speaks against it.
//   5. The lookup behaves differently than before, and the response looks like a gateway's.
//      It is not trusted.
//   6. A request to another path shows whether the API is reachable.
Result<bool> is_routed(HttpCalls& calls, const HttpOut& out, const Effect& effect,
                       const http::Reply& reply, const LookupEvidence& evidence) {
  TRY_ASSIGN(const std::optional<bool> found, finds_applied(calls, out, effect, evidence));
  if (found == true) return true;
  const bool is_as_before = evidence.absent_form == form_of_reply(reply, effect);
  // The lookup found no operation that is known to be applied, but the external system may have
  // removed such operations. The response is therefore also accepted if it equals the recorded "not
  // found" response. In addition, either the system must have rejected this operation, or the body
  // must be non-empty and not look like a gateway's.
  if (is_as_before &&
      (was_declined(effect, evidence) || (!reply.body.empty() && !looks_like_gateway(reply))))
    return true;
  // `has_changed` means that the lookup missed an operation that is known to be applied, or that
  // the response differs from the recorded "not found" response. `is_familiar` means that the
  // response equals the recorded one, `has_changed` is false, and the response has no known
  // gateway's text.
  const bool has_changed = found.has_value() || (!evidence.absent_form.empty() && !is_as_before);
  const bool is_familiar = is_as_before && !has_changed && !names_gateway(reply);
  // Most searches report absence with an empty list, so an unfamiliar 404 from a search is suspect.
  if (!out.lookup_items.empty() && !is_familiar) return false;
  const bool is_suspect = looks_like_gateway(reply) && !is_familiar;
  const std::string& probe = calls.endpoint().probe;
  const std::string& path = probe.empty() ? evidence.list_path : probe;
  if (path.empty()) return !has_changed && !is_suspect;
  // `has_changed` has two possible causes. The external system may have archived the applied
  // operation that the lookup missed, or the gateway may have lost only the lookup's route. Testing
  // another path cannot rule out the second cause, so a response that looks like a gateway's is not
  // trusted.
  if (has_changed && (probe.empty() ? is_suspect : names_gateway(reply))) return false;
  // Tests whether another path of the API is reachable. If the lookup's response looked like a
  // gateway's (`is_suspect`), that path must return a 2xx status and no HTML page.
  TRY_ASSIGN(const http::Reply other, calls.call({.target = path}));
  if (is_suspect) return other.status < 300 && !is_page(other.body);
  return !is_not_found(other) && other.status < 500;
}

}  // namespace

void learn_absence(HttpCalls& calls, const HttpOut& out, const Effect& effect,
                   LookupEvidence& evidence) {
  // The lookup below records the external system's normal "not found" response. Retries of an
  // operation skip it, so that a slow lookup cannot use up the time of every attempt.
  if (effect.attempt > 1 || !evidence.find_applied || !evidence.absent_form.empty()) return;
  const auto call = lookup_call(out, effect);
  if (!call) return;
  if (!evidence.applied) evidence.applied = evidence.find_applied(effect).value_or(std::nullopt);
  if (evidence.applied && !can_look_up(out, *evidence.applied)) evidence.applied.reset();
  if (evidence.applied && std::exchange(evidence.has_asked, true)) return;
  const auto reply = calls.call(*call);
  if (reply && (reply->status == 200 || is_not_found(*reply)))
    evidence.absent_form = form_of_reply(*reply, effect);
}

// Records the failed call in `evidence.failed`, and notes whether the external system declined it.
// A declined call cannot have applied the operation, so check_not_removed() later accepts "not
// found" for it. Only calls with the verdict `conflict` or `unknown` are recorded.
void learn_outcome(HttpCalls& calls, const HttpOut& out, const Effect& effect,
                   const integration::EffectResult& result, const http::Reply* reply,
                   LookupEvidence& evidence) {
  constexpr std::size_t failed_calls_max = 1'000;
  evidence.failed.erase(effect.key);
  bool is_declined = result.verdict == integration::Verdict::conflict;
  if (!evidence.find_applied || (!is_declined && result.verdict != integration::Verdict::unknown))
    return;
  // "Already exists" is not a rejection, because an earlier attempt may have created the object.
  if (reply != nullptr && classify_body(reply->body, out.answers) == BodyMeaning::exists)
    is_declined = false;
  if (reply != nullptr && is_own_refusal(*reply)) {
    // A 503 that asks for a pause before the retry shows that the external system rejected the
    // call.
    is_declined = wait_asked_by(result).has_value();
    // The external system answered 503 without requesting a pause, so the operation is looked up at
    // once. "Not found" then proves a rejection, because the system has had no time to finish and
    // remove the object.
    if (const auto call = lookup_call(out, effect); call && !is_declined) {
      const auto now = calls.call(*call);
      is_declined = now && shows_absence(out, effect, *now) &&
                    form_of_reply(*now, effect) == evidence.absent_form;
    }
  }
  if (evidence.failed.size() == failed_calls_max) evidence.failed.clear();
  evidence.failed[effect.key] = {evidence.applied, is_declined};
}

// Looks up an operation, and returns nullopt if the response proves that it is absent. A response
// other than 404 or 410, or one that a `busy` rule matches, is returned to the caller. Otherwise,
// the response counts as proof of absence in three cases:
//
//   - A configured `missing` rule matches the body.
//   - The lookup is a search, and the body has the field for its results.
//   - is_routed() finds that no gateway sent the 404, and a second lookup finds nothing either.
//
// Before any absence is reported, check_not_removed() tests whether the object may have been
// removed.
Result<std::optional<http::Reply>> ask_lookup(HttpCalls& calls, const HttpOut& out,
                                              const Effect& effect,
                                              const LookupEvidence& evidence) {
  const Answers& answers = calls.endpoint().answers;
  const bool is_search = !out.lookup_items.empty();
  TRY_ASSIGN(const http::Call call, lookup_call(out, effect));
  // The loop runs at most twice. If the evidence shows that the route works, the lookup is
  // repeated, because the route may have been restored only after the first 404.
  for (bool is_checked = false;; is_checked = true) {
    TRY_ASSIGN(http::Reply reply, calls.call(call));
    const BodyMeaning meaning = classify_body(reply.body, answers);
    if (reply.status == 200 && meaning != BodyMeaning::busy && shows_absence(out, effect, reply))
      TRY(check_not_removed(calls, out, effect, evidence));
    if (!is_not_found(reply) || meaning == BodyMeaning::busy)
      return std::optional{std::move(reply)};
    const json::Value body = json::parse(reply.body).value_or(json::Value{});
    if (is_checked || meaning == BodyMeaning::missing ||
        (is_search && json::find(body, out.lookup_items) != nullptr)) {
      TRY(check_not_removed(calls, out, effect, evidence));
      return std::optional<http::Reply>{};
    }
    TRY_ASSIGN(const bool has_route, is_routed(calls, out, effect, reply, evidence));
    if (has_route) {
      TRY_ASSIGN(const bool differs, reports_absence_otherwise(calls, out, effect, reply));
      if (!differs) continue;
    }
    return fail(Errc::unavailable,
                name_of(call) + ": " + status_text(reply) +
                    " may come from a gateway, so the outcome stays unknown. If the external "
                    "system itself reports absence in this way, " +
                    (is_search ? "add a 'missing' rule" : "set 'probe' to a path of its API") +
                    ". The response was: " + quoted(reply.body, answers));
  }
}

}  // namespace mainstay::adapters
