// The routes that create, list and revoke tokens. Only a token's hash is stored.
#include "runtime/api/tokens.hpp"

#include <algorithm>

#include "runtime/api/admission.hpp"
#include "runtime/api/audit.hpp"
#include "runtime/api/body.hpp"
#include "runtime/api/reading.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/times.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/sys/random.hpp"

namespace mainstay::api {

namespace {

using http::Method;
using http::Request;
using http::Response;
using record::system_collection::tokens;

constexpr std::size_t name_bytes_max = 64;
constexpr std::size_t grants_max = 64;

// Returns `count` characters, each chosen uniformly at random from `alphabet`.
std::string random_text(std::size_t count, std::string_view alphabet) {
  std::string text;
  while (text.size() < count) {
    const std::uint64_t word = sys::system_random().next();
    for (int shift = 0; shift < 64 && text.size() < count; shift += 8)
      // Bytes from the last multiple of the alphabet's size upwards are discarded, because they
      // would favor the first characters (modulo bias).
      if (const std::size_t byte = word >> shift & 0xff;
          byte < 256 / alphabet.size() * alphabet.size())
        text += alphabet[byte % alphabet.size()];
  }
  return text;
}

// Appends the items of the array `field` to `taken`. Each "grant" is a collection's name, or a
// prefix followed by '*'.
Result<void> take_grants(std::vector<std::string>& taken, Members& members, const char* field) {
  if (!members.has(field)) return {};
  TRY_ASSIGN(const json::Array* grants, members.array(field, grants_max));
  for (std::size_t i = 0; i < grants->size(); ++i) {
    const json::Value& grant = (*grants)[i];
    const BodyLocation location = members.at(field).at(i);
    const std::string text = grant.is(json::Type::string) ? grant.text() : "";
    const bool is_prefix = text.ends_with('*');
    const std::string name = is_prefix ? text.substr(0, text.size() - 1) : text;
    if (text.empty() || (!name.empty() && !record::check_collection_name(name)))
      return location.wrong("must be a collection name, or a prefix followed by *, such as wms-*");
    taken.push_back(text);
  }
  return {};
}

// Appends the actor methods that the token may call to `taken`.
Result<void> take_calls(std::vector<std::string>& taken, Members& members) {
  if (!members.has("calls")) return {};
  TRY_ASSIGN(const json::Array* grants, members.array("calls", grants_max));
  for (const json::Value& grant : *grants) {
    const std::string text = grant.is(json::Type::string) ? grant.text() : "";
    const std::size_t slash = text.find('/');
    const std::string method = slash == std::string::npos ? "" : text.substr(slash + 1);
    if (!cluster::mail::check_kind(text.substr(0, slash)) ||
        (method != "*" && !cluster::mail::check_method(method)))
      return members.at("calls")
          .at(taken.size())
          .wrong("must be KIND/METHOD or KIND/*, such as order/place");
    taken.push_back(text);
  }
  return {};
}

Result<void> take_rights(TokenRecord& token, Members& members) {
  for (const char* field : {"collections", "read", "audit", "calls"})
    if (token.role == Role::region && members.has(field))
      return members.at(field).wrong(
          "is not allowed with the role region, because the link carries all collections");
  // A request that lists only calls or readable collections gets an empty `collections`. Leaving it
  // unset would grant access to all collections.
  if (members.has("collections") || members.has("read") || members.has("calls"))
    TRY(take_grants(token.collections.emplace(), members, "collections"));
  if (const json::Value* given = members.take("audit")) {
    if (!given->is(json::Type::boolean)) return members.at("audit").wrong("must be true or false");
    token.audit = given->as_boolean();
  }
  TRY(take_calls(token.calls, members));
  return take_grants(token.read, members, "read");
}

Result<void> take_expiry(TokenRecord& token, Members& members, std::uint64_t now) {
  const json::Value* expires = members.take("expires");
  if (expires == nullptr || expires->is(json::Type::null)) return {};
  const BodyLocation location = members.at("expires");
  if (!expires->is(json::Type::string))
    return location.wrong("must be a time, such as 2036-01-01T00:00:00Z, or null");
  TRY_ASSIGN(const std::uint64_t millis, location.check(millis_of_time(expires->text())));
  if (millis <= now) return location.wrong("must be in the future");
  token.expires = time_text(millis);
  return {};
}

Result<TokenRecord> token_of(const Request& request, std::uint64_t now, std::string& wrong_at) {
  TRY_ASSIGN(const json::Value body, body_of(request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TokenRecord token;
  TRY_ASSIGN(token.name, members.text("name"));
  if (token.name.empty() || token.name.size() > name_bytes_max)
    return members.at("name").wrong("must be 1 to 64 bytes long");
  if (is_reserved_name(token.name))
    return members.at("name").wrong(
        "is reserved for other callers in the audit log. Choose another name");
  // The field "role" is required, except for a token that lists `calls`, which defaults to reader.
  std::string role = "reader";
  if (members.has("role") || !members.has("calls")) {
    TRY_ASSIGN(role, members.text("role"));
  }
  if (!role_of(role))
    return members.at("role").wrong("must be reader, writer, operator, admin or region");
  token.role = *role_of(role);
  TRY(take_rights(token, members));
  TRY(take_expiry(token, members, now));
  TRY(members.finish());
  token.created = time_text(now);
  return token;
}

Result<NewToken> new_token_of(const Call& call, std::string& wrong_at) {
  TRY(check_query(call.request, {}));
  TRY_ASSIGN(TokenRecord token,
             token_of(call.request, sys::millis_of(call.context->clock.wall()), wrong_at));
  token.created_by = call.principal.is_person ? call.principal.person : call.principal.name;
  token.creator_subject = call.principal.person;
  NewToken made = draw_token(std::move(token));
  made.write.command.request_hash = request_hash({"token", call.request.body.view()});
  TRY_ASSIGN(made.write.command.operation, operation_for(call));
  return made;
}

// Returns true if the token `made`, which this request generated, is stored.
//
// The caller uses it for an outcome that is marked as replayed, which means that the idempotency
// key was seen before. That has two possible causes. Either the client has repeated its request,
// and a different token is stored. Or this node has resent its own write after missing the outcome,
// and `made` is stored.
bool is_ours(const Call& call, const NewToken& made) {
  const auto found = call.backend().look_up(tokens, made.id);
  return found && found->record && !found->record->tombstone;
}

// Returns the error for a retry whose first attempt created a token at `revision`. The message
// gives that token's ID for revoking it, because names are not unique.
Error lost_secret_error(const Call& call, record::Revision revision) {
  std::string id;
  if (const auto view = call.backend().view())
    (*view)->scan_records(tokens, "", "", [&](std::string_view key, const record::Record& row) {
      if (!row.tombstone && row.created_revision == revision) id = key;
      return id.empty();
    });
  return {
      Errc::conflict,
      "an earlier attempt of this request created a token, and its secret cannot be shown again. " +
          (id.empty() ? "Revoke that token if `mainstay token list` still shows it"
                      : "Revoke that token with `mainstay token revoke " + id + "`") +
          ". Then create a new one, without reusing the Idempotency-Key (--operation). If the "
          "cluster is slow, allow a longer deadline"};
}

Response made_response(const Call& call, const NewToken& made, const record::Outcome& outcome,
                       const std::string& operation) {
  // An earlier request created the token. Its secret was only in that response and is not stored.
  if (outcome.replayed && !is_ours(call, made))
    return failure_response(lost_secret_error(call, outcome.revision), operation, call.instance());
  Response response = http::json_response(
      201, "{\"id\":\"" + made.id + "\",\"token\":\"" + made.text + "\"," +
               token_members(made.record) + ",\"operation\":" + json_string(operation) +
               ",\"revision\":" + std::to_string(outcome.revision) + "}");
  response.headers.emplace_back("Cache-Control", "no-store");
  return response;
}

// Returns true if `admin` may create or revoke `token`. An admin that is restricted to some
// collections may manage only tokens whose access does not exceed its own.
bool may_manage(const Principal& admin, const TokenRecord& token) {
  const auto grants = token.collections.value_or(std::vector<std::string>{"*"});
  return std::all_of(grants.begin(), grants.end(),
                     [&](const std::string& grant) { return admin.covers(grant); }) &&
         std::ranges::all_of(
             token.read, [&](const std::string& grant) { return admin.covers_reading(grant); }) &&
         std::ranges::all_of(token.calls, [&](const std::string& grant) {
           return admin.covers(grant.substr(0, grant.find('/'))) ||
                  record::fits_any(admin.calls, grant);
         });
}

void refuse_wider_token(const CallPtr& call) {
  const std::string target =
      std::string{http::to_string(call->request.method)} + " " + call->instance();
  write_audit(call, {"denied", target, "forbidden", ""}, [call] {
    call->refuse({Errc::forbidden,
                  "token '" + call->principal.name +
                      "' is restricted to some collections. It can create and revoke only tokens "
                      "that are restricted to the same collections or to fewer"});
  });
}

void make_token(const CallPtr& call) {
  std::string wrong_at;
  auto made = new_token_of(*call, wrong_at);
  if (!made) return call->refuse(made.error(), {}, wrong_at);
  if (!may_manage(call->principal, made->record)) return refuse_wider_token(call);
  Write write = std::move(made->write);
  const std::string target =
      made->id + " (" + made->record.name + ", " + std::string{to_string(made->record.role)} + ")";
  submit(
      call, std::move(write),
      [made = std::move(*made), call](const record::Outcome& outcome,
                                      const std::string& operation) {
        return made_response(*call, made, outcome, operation);
      },
      audited(call, "make token", target));
}

Result<Write> removal_of(const Call& call) {
  TRY(check_query(call.request, {}));
  TRY(check_no_body(call.request));
  record::Action action;
  action.kind = record::ActionKind::remove;
  action.collection = tokens;
  action.key = call.request.captures.at(0);
  const Hash128 hash = request_hash({"token", "DELETE", action.key});
  Write write;
  write.command = record::single(std::move(action));
  write.command.request_hash = hash;
  TRY_ASSIGN(write.command.operation, operation_for(call));
  return write;
}

// Returns "" if this node does not have the token. A revocation does not wait for its name.
std::string name_of_token(const Call& call, const std::string& id) {
  if (id.size() != token_id_size) return "";
  const auto found = call.backend().look_up(tokens, id);
  if (!found || !found->record || found->record->tombstone) return "";
  const auto token = parse_token_record(found->record->value.view());
  return token ? token->name : "";
}

void delete_token(const CallPtr& call) {
  auto write = removal_of(*call);
  if (!write) return call->refuse(write.error());
  const std::string id = call->request.captures.at(0);
  const auto revoke = [call, id, write = std::move(*write)] {
    submit(call, write, written_response,
           audited(call, "delete token", id, name_of_token(*call, id)));
  };
  // An admin without restrictions may revoke any token. An ID of the wrong size matches no token,
  // so it needs no check either.
  if (call->principal.covers("*") || id.size() != token_id_size) return revoke();
  // A linearizable read is needed, because another node may have created the token a moment ago.
  when_shown(call, {ReadLevel::linearizable, 0}, [call, id, revoke] {
    const auto found = call->backend().look_up(tokens, id);
    if (!found) return call->refuse(found.error());
    if (found->record && !found->record->tombstone) {
      const auto token = parse_token_record(found->record->value.view());
      if (!token || !may_manage(call->principal, *token)) return refuse_wider_token(call);
    }
    revoke();
  });
}

Result<Response> tokens_response(const record::StateReader& view, const ListRequest& list) {
  Page page{"tokens", list.limit};
  std::string last;
  Result<void> failed;
  view.scan_records(
      tokens, "", list.after, [&](std::string_view key, const record::Record& record) {
        if (!page.take_row()) return false;
        last = key;
        if (record.tombstone) return true;
        const auto token = parse_token_record(record.value.view());
        if (!token) {
          failed = Failure{token.error()};
          return false;
        }
        page.begin_item() += "{\"id\":" + json_string(key) + "," + token_members(*token) + "}";
        return true;
      });
  TRY(failed);
  return std::move(page).finish(json_string(last));
}

void list_tokens(const CallPtr& call) {
  read_asked(call, plain_list_of(call->request), tokens_response);
}

}  // namespace

std::string make_secret() {
  return random_text(token_secret_size,
                     "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_");
}

NewToken draw_token(TokenRecord token) {
  NewToken made;
  made.record = std::move(token);
  made.id = random_text(token_id_size, "abcdefghijklmnopqrstuvwxyz0123456789");
  made.text = "mst_" + made.id + "_" + make_secret();
  made.record.hash = hash_of_token(made.text);
  record::Action action;
  action.collection = tokens;
  action.key = made.id;
  action.value = Bytes{to_json(made.record)};
  record::Condition condition;
  condition.must_be_absent = true;
  made.write.command = record::single(std::move(action), std::move(condition));
  return made;
}

bool is_reserved_name(std::string_view name) {
  return name == "bootstrap" || name == anybody().name || name == nobody().name;
}

void add_token_routes(Routes& routes) {
  routes.add(Method::get, "/v1/tokens", list_tokens);
  routes.add(Method::post, "/v1/tokens", make_token);
  routes.add(Method::remove, "/v1/tokens/{token}", delete_token);
}

}  // namespace mainstay::api
