// Checks the handlers against the OpenAPI document. Every operation is called with its examples,
// and the response is validated against the document's schemas.
#include <algorithm>
#include <set>

#include <gmock/gmock.h>

#include "runtime/api/access.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/sign_in.hpp"
#include "runtime/base/json.hpp"
#include "runtime/cluster/dead_letters.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/integration/api/sample_file.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/record/schema/schema.hpp"
#include "tests/unit/api/fake_backend.hpp"
#include "tests/unit/api/hub_rows.hpp"
#include "tests/unit/api/region_pair.hpp"
#include "tests/unit/api/upgrade_rows.hpp"
#include "tests/unit/operations/doctor/three_nodes.hpp"

namespace mainstay::api {
namespace {

using http::Method;
using json::Value;

const Value& document() {
  static const Value parsed = json::parse(openapi_document()).value();
  return parsed;
}

const Value& member(const Value& object, std::string_view name) {
  const Value* found = object.find(name);
  EXPECT_NE(found, nullptr) << name << " in " << json::to_text(object);
  static const Value none = Value::object();
  return found != nullptr ? *found : none;
}

// Follows "$ref" references, and returns the value that they lead to.
const Value& resolved(const Value& value) {
  const Value* reference = value.find("$ref");
  // NOLINTBEGIN(bugprone-return-const-ref-from-parameter): The values belong to document().
  if (reference == nullptr) return value;
  const Value* found = json::find(document(), reference->text().substr(1));
  EXPECT_NE(found, nullptr) << reference->text();
  return found != nullptr ? resolved(*found) : value;
  // NOLINTEND(bugprone-return-const-ref-from-parameter)
}

Method method_of(std::string_view name) {
  constexpr std::pair<std::string_view, Method> names[] = {{"get", Method::get},
                                                           {"put", Method::put},
                                                           {"post", Method::post},
                                                           {"patch", Method::patch},
                                                           {"delete", Method::remove}};
  for (const auto& [known, method] : names)
    if (known == name) return method;
  return Method::other;
}

// An operation of the document, with the parameters of its path.
struct Operation {
  std::string path, name;
  Method method = Method::other;
  const Value* value = nullptr;
  std::vector<const Value*> parameters;

  std::string text() const { return name + " " + path; }
  std::set<std::string> names_in(std::string_view where) const {
    std::set<std::string> names;
    for (const Value* parameter : parameters)
      if (member(*parameter, "in").text() == where) names.insert(member(*parameter, "name").text());
    return names;
  }
  // Returns the request target, filled in with the parameters' example values.
  std::string target() const {
    std::string text = path, query;
    for (const Value* parameter : parameters) {
      const Value* example = parameter->find("example");
      if (example == nullptr) continue;
      const std::string parameter_name = member(*parameter, "name").text();
      const std::string encoded = http::percent_encode(example->text());
      const std::string pattern = "{" + parameter_name + "}";
      if (const auto at = text.find(pattern); at != std::string::npos)
        text.replace(at, pattern.size(), encoded);
      else
        query.append(query.empty() ? "?" : "&").append(parameter_name).append("=").append(encoded);
    }
    return text + query;
  }
};

std::vector<Operation> operations() {
  std::vector<Operation> all;
  for (const auto& [path, item] : member(document(), "paths").members())
    for (const auto& [name, value] : item.members()) {
      if (name == "parameters") continue;
      Operation operation{path, name, method_of(name), &value, {}};
      for (const Value* holder : {&item, &value})
        if (const Value* list = holder->find("parameters"); list != nullptr)
          for (const Value& parameter : list->items())
            operation.parameters.push_back(&resolved(parameter));
      all.push_back(std::move(operation));
    }
  return all;
}

// An example request body, with its name in the document, its media type and its text.
struct Example {
  std::string name, media, text;
  Value value;
};

std::vector<Example> examples_of(const Operation& operation) {
  std::vector<Example> examples;
  const Value* body = operation.value->find("requestBody");
  if (body == nullptr) return {{"no body", "", "", {}}};
  for (const auto& [media, content] : member(*body, "content").members())
    for (const auto& [name, example] : member(content, "examples").members()) {
      const Value& value = member(example, "value");
      examples.push_back({name, media, json::to_text(value), value});
    }
  return examples;
}

// Adds the named schemas that `schema` refers to, directly or not. All of them together would
// exceed the size limit of a schema.
void add_referenced(const Value& schema, Value& definitions) {
  const std::string text = json::to_text(schema);
  for (const auto& [name, named] : json::find(document(), "/components/schemas")->members()) {
    if (definitions.find(name) != nullptr ||
        text.find("#/components/schemas/" + name) == std::string::npos)
      continue;
    definitions.set(name, named);
    add_referenced(named, definitions);
  }
}

// Compiles a schema of the document together with the schemas that it refers to.
std::shared_ptr<const record::Schema> compiled(const Value& schema) {
  Value definitions = Value::object();
  add_referenced(schema, definitions);
  Value whole = Value::object();
  whole.set("allOf", Value::array({schema}));
  whole.set("$defs", std::move(definitions));
  std::string text = json::to_text(whole);
  constexpr std::string_view from = "#/components/schemas/", to = "#/$defs/";
  for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at))
    text.replace(at, from.size(), to);
  auto result = record::Schema::compile(json::parse(text).value());
  EXPECT_TRUE(result) << (result ? "" : result.error().message);
  return result ? *result : nullptr;
}

struct WelcomingProvider : oidc::Provider {
  bool is_configured() const override { return true; }
  void start(const oidc::Attempt&, std::function<void(Result<std::string>)> done) override {
    done(std::string{"https://login.example/"});
  }
  void finish(const oidc::Attempt&, const oidc::Callback&,
              std::function<void(Result<oidc::Person>)> done) override {
    done(oidc::Person{"1", "clerk", oidc::Rights{"reader", {}, {}, false}, Millis{1'000}});
  }
};

class ContractTest : public testing::Test {
 protected:
  // A node with sample data. Each request gets a fresh node.
  struct Node : ApiFixture {
    using ApiFixture::ask;
    using ApiFixture::Fields;
    using ApiFixture::text_of;

    static ApiOptions with_actors_and_alerts(ApiOptions given) {
      given.call_actor = [](const wire::ActorCall& call, MonotonicTime, bool, const auto& done) {
        done(wire::ActorReply{{}, call.body});
      };
      HubOptions files{.adapters = hub_definitions};
      files.show_definition = [](const std::string&) {
        return json::parse(R"({"hash":"1f","definition":{"kind":"file"},"mappings":{}})").value();
      };
      files.test_sample = [](const SampleFile&, const auto& done) {
        done(
            json::parse(R"({"ignored":true,"complete":true,"tested":0,"failed":0,"messages":[]})"));
      };
      given.test_alerts = [](const auto& done) {
        done(json::parse(
            R"({"node":1,"channels":[{"channel":"mail","delivered":true,"problem":""}]})"));
      };
      return with_hub(std::move(files), std::move(given));
    }

    Node() : ApiFixture{with_actors_and_alerts(without_auth())} {
      backend.declare("orders", R"({"indexes":[{"name":"by-item","pointer":"/item"}]})");
      backend.declare("stock",
                      R"({"kind":"ledger","ledger":{"dimensions":["item","lot","location","unit"],)"
                      R"("scale":3,"never_below":"0","except":[{"location":"SUPPLIER"}]}})");
      ask(Method::put, "/v1/collections/orders/records/A-1", R"({"item":"ACME-7"})",
          {{"Idempotency-Key", "op-1"}});
      ask(Method::post, "/v1/collections/stock/entries",
          R"({"id":"E-0","quantity":"5","item":"A","lot":"L0","unit":"EA",)"
          R"("from":{"location":"SUPPLIER"},"to":{"location":"R1"}})");
      fill_hub(backend);
      begin_hub_verification(backend);
      fill_services(backend);
      TokenRecord token{"test", "sha256:00", Role::reader, {}, "2023-01-01T00:00:00.000Z", {}};
      record::Action action;
      action.collection = record::system_collection::tokens;
      action.key = "testtok1";
      action.value = Bytes{to_json(token)};
      record::Command command = record::single(std::move(action));
      command.operation = "token";
      EXPECT_FALSE(backend.apply(std::move(command)).refused);
      backend.cluster_view.self = NodeId{1};
      backend.cluster_view.role = "leader";
      fill_upgrade(backend);
      backend.cluster_view.actors.emplace_back();
    }

    void add_target_of(const Operation& operation) {
      if (operation.path.starts_with("/v1/sign-in")) {
        static WelcomingProvider provider;
        router = {};
        add_routes(router, backend, clock, without_auth(), &provider);
      }
      if (operation.path == "/v1/cluster/time/reset" || operation.path == "/v1/cluster/retention")
        backend.cluster_view.clock.confirmed = true;
      if (operation.path.starts_with("/v1/items/")) add_item();
      if (operation.path.starts_with("/v1/adapters"))
        put_row(backend, integration::hub::states, "%notice/wms/vanished/A-3",
                json::parse(R"({"kind":"vanished","document":"A-3","detail":"gone"})").value());
      if (operation.path.starts_with("/v1/zones")) {
        backend.reports = doctor::healthy_reports(clock.monotonic());
        doctor::label_reports(backend.reports, {"east", "west", "third"});
        backend.cluster_view = backend.reports.at(NodeId{1}).latest->view;
      }
      if (operation.path.starts_with("/v1/region") || operation.path.starts_with("/v1/conflicts"))
        add_region(operation);
      if (operation.path.starts_with("/v1/actors/")) add_actor_mail();
      if (operation.path.starts_with("/v1/upgrade/")) open_upgrade(backend);
      if (operation.path.starts_with("/v1/services/{service}/letters")) add_service_letter();
      if (operation.path == "/v1/backups/{service}/forget")
        put_row(backend, cluster::backups::states, "offsite", Value::object());
      if (operation.path.ends_with("/forget"))
        for (const placement::Tables& tables : {placement::adapters, placement::services})
          put_row(backend, tables.placed, "offsite",
                  to_value(tables, placement::Placement{"offsite", 1, "", 1, false, 0, ""}));
    }

    void add_item() {
      backend.declare("items");
      for (const char* item :
           {R"({"unit":"EA","conversions":[{"unit":"BX","quantity":"120"}]})", R"({"unit":"EA"})"})
        put_row(backend, "items", "BOLT", json::parse(item).value());
    }

    void add_region(const Operation& operation) {
      if (operation.text() == "post /v1/region/peer") return;
      RegionPair pair{backend, clock};
      conflict = pair.make_conflict("drafts");
      if (operation.path == "/v1/region/take-over" || operation.path == "/v1/region/resume")
        pair.pass(Millis{30'000});
    }

    // Replaces example values in `target` that depend on this node's data, such as a conflict ID or
    // a page position.
    std::string with_real_names(std::string target) const {
      if (const auto end = target.find("/forget"); end != std::string::npos)
        return target.substr(0, target.rfind('/', end - 1)) + "/offsite" + target.substr(end);
      if (const auto at = target.find("open-"); at != std::string::npos)
        target.replace(at, conflict.size(), conflict);
      if (target.starts_with("/v1/region/changes?after=0"))
        target.replace(target.find('0'), 1, std::to_string(backend.state->counters().revision));
      return target;
    }
    std::string conflict;

    void add_actor_mail() {
      namespace mail = cluster::mail;
      backend.declare("hub-mail-counter", mail::declaration);
      for (const mail::Row& row :
           {mail::Row{mail::call_name("A", "call-1"), mail::message_queue("A", {}), "add"},
            mail::Row{mail::timer_name("A", "forget"), mail::timer_queue("A", 1), "forget"},
            mail::dead_letter_of({.name = mail::call_name("A", "bad"), .error = Error{}}, 1)})
        put_row(backend, "hub-mail-counter", row.name, json::parse(to_text(row)).value());
    }

    void add_service_letter() {
      cluster::dead_letters::Letter letter;
      letter.service = "low-stock";
      letter.change = {"orders", "A-1", 1, false, Value::object(), {}, 4711};
      for (record::Command& command : creation(*backend.state, letter)) {
        command.operation = backend.make_operation_id();
        EXPECT_FALSE(backend.apply(std::move(command)).refused);
      }
    }
  };

  static http::Response send(const Operation& operation, const Example& example,
                             const std::string& target) {
    Node node;
    // Only an empty collection can be removed or turned into a ledger.
    if (operation.name != "get" && operation.path == "/v1/collections/{collection}")
      node.ask(Method::remove, "/v1/collections/orders/records/A-1");
    node.add_target_of(operation);
    Node::Fields fields;
    if (!example.media.empty()) fields.emplace_back("Content-Type", example.media);
    if (operation.path.ends_with("/restore")) fields.emplace_back("If-Match", "\"1\"");
    if (operation.path == "/sparez")
      node.backend.cluster_view.voters = node.backend.cluster_view.voters_taking_part = 3;
    return node.ask(operation.method, node.with_real_names(target), example.text, fields);
  }

  // Checks that the document describes the response's status, media type, body and
  // Mainstay-specific headers.
  static void check_answer(const Operation& operation, const http::Response& answer) {
    const Value& responses = member(*operation.value, "responses");
    const Value* documented = responses.find(std::to_string(answer.status));
    if (documented == nullptr) documented = responses.find("default");
    ASSERT_NE(documented, nullptr) << answer.status;
    const Value& response = resolved(*documented);
    for (const auto& [name, value] : answer.headers) {
      if (!name.starts_with("Mainstay-") && name != "ETag") continue;
      const Value* headers = response.find("headers");
      EXPECT_TRUE(answer.status >= 400 || (headers != nullptr && headers->find(name) != nullptr))
          << operation.text() << " does not tell of " << name;
    }
    const Value* content = response.find("content");
    if (content == nullptr) {
      EXPECT_TRUE(answer.body.empty());
      return;
    }
    const std::string media = answer.content_type.substr(0, answer.content_type.find(';'));
    const Value* kind = content->find(media);
    ASSERT_NE(kind, nullptr) << operation.text() << " " << answer.status << " " << media;
    if (media == "text/plain" || media == "application/x-mainstay-page") return;
    const auto schema = compiled(member(*kind, "schema"));
    ASSERT_NE(schema, nullptr);
    const auto body = json::parse(answer.body.view());
    ASSERT_TRUE(body) << answer.body.view();
    const auto violation = schema->check(*body);
    EXPECT_FALSE(violation) << operation.text() << ": at '" << violation->pointer << "' "
                            << violation->message << "\n"
                            << answer.body.view();
  }
};

TEST_F(ContractTest, EveryExampleIsTakenAndAnsweredAsTold) {
  std::size_t asked = 0;
  for (const Operation& operation : operations())
    for (const Example& example : examples_of(operation)) {
      const auto answer = send(operation, example, operation.target());
      EXPECT_TRUE(answer.status == 200 || answer.status == 201)
          << operation.text() << " (" << example.name << "): " << answer.body.view();
      EXPECT_NE(member(*operation.value, "responses").find(std::to_string(answer.status)), nullptr)
          << operation.text() << " does not tell of " << answer.status;
      check_answer(operation, answer);
      ++asked;
    }
  EXPECT_GE(asked, 35U);
}

TEST_F(ContractTest, ThePlansOfActionsOnNodesAreAsTold) {
  std::size_t asked = 0;
  for (const Operation& operation : operations()) {
    if (json::to_text(*operation.value).find("DoneOrNodePlan") == std::string::npos) continue;
    const auto answer =
        send(operation, examples_of(operation).front(), operation.target() + "?dry_run=true");
    EXPECT_NE(Node::text_of(answer, "command"), "") << operation.text();
    check_answer(operation, answer);
    ++asked;
  }
  EXPECT_EQ(asked, 6U);
}

TEST_F(ContractTest, ThePlansOfActionsOnRegionsAreAsTold) {
  std::size_t asked = 0;
  for (const Operation& operation : operations()) {
    if (json::to_text(*operation.value).find("RegionResultOrPlan") == std::string::npos) continue;
    const auto answer =
        send(operation, examples_of(operation).front(), operation.target() + "?dry_run=true");
    EXPECT_THAT(Node::text_of(answer, "command"), testing::StartsWith("mainstay "))
        << operation.text();
    check_answer(operation, answer);
    ++asked;
  }
  EXPECT_EQ(asked, 11U);
}

TEST_F(ContractTest, PlansAreAsToldAndChangeNothing) {
  std::size_t asked = 0;
  for (const Operation& operation : operations()) {
    // A dry run for a group needs an existing group, and dry runs for nodes have their own tests.
    const std::string documented = json::to_text(*operation.value);
    if (documented.find("parameters/dry_run") == std::string::npos ||
        operation.path.find("{group}") != std::string::npos)
      continue;
    for (const Example& example : examples_of(operation)) {
      Node node;
      node.add_target_of(operation);
      node.backend.commands.clear();
      const auto answer =
          node.ask(operation.method, node.with_real_names(operation.target()) + "?dry_run=true",
                   example.text);
      EXPECT_THAT(Node::text_of(answer, "command"), testing::StartsWith("mainstay "))
          << operation.text() << answer.body.view();
      EXPECT_TRUE(node.backend.commands.empty()) << operation.text();
      check_answer(operation, answer);
      ++asked;
    }
  }
  EXPECT_GE(asked, 19U);
}

TEST_F(ContractTest, TheBoundsOfADeclarationAreExact) {
  for (const auto& [group, name] :
       {std::pair{"limits", "value_bytes"}, std::pair{"limits", "records"},
        std::pair{"retention", "history_hours"}}) {
    const Value* schema =
        json::find(document(), std::string{"/components/schemas/Declaration/properties/"} + group +
                                   "/properties/" + name);
    ASSERT_NE(schema, nullptr);
    const auto status = [schema, group = group, name = name](const char* bound, int offset) {
      const std::string number = std::to_string(std::stoll(member(*schema, bound).text()) + offset);
      const Value body = Value::object({{group, Value::object({{name, Value::number(number)}})}});
      return Node{}.ask(Method::put, "/v1/collections/bounded", json::to_text(body)).status;
    };
    EXPECT_EQ(status("minimum", -1), 400) << name;
    EXPECT_EQ(status("minimum", 0), 201) << name;
    EXPECT_EQ(status("maximum", 0), 201) << name;
    EXPECT_EQ(status("maximum", 1), 400) << name;
  }
}

TEST_F(ContractTest, NeededRolesAreAsTold) {
  for (const Operation& operation : operations()) {
    const Access* access = find_access(*hub_application(), operation.method, operation.path);
    ASSERT_NE(access, nullptr) << operation.text();
    EXPECT_EQ(member(*operation.value, "x-role").text(), to_string(access->role))
        << operation.text();
    EXPECT_EQ(operation.value->find("security") != nullptr, access->role == Role::open)
        << operation.text();
  }
}

// The error for an unknown query parameter lists the known parameters. That list must match the
// document.
TEST_F(ContractTest, QueryParametersAreAsTold) {
  for (const Operation& operation : operations()) {
    // This route also accepts the names of ledger dimensions as parameters.
    if (operation.path.ends_with("/balances")) continue;
    const auto answer =
        send(operation, examples_of(operation).front(),
             operation.target() + (operation.target().find('?') == std::string::npos ? "?" : "&") +
                 "nonsense=1");
    EXPECT_EQ(answer.status, 400) << operation.text();
    check_answer(operation, answer);
    const std::string detail = Node::text_of(answer, "detail");
    std::set<std::string> known;
    const std::string lead = "The valid parameters are: ";
    if (const auto at = detail.find(lead); at != std::string::npos) {
      std::string list = detail.substr(at + lead.size()) + ",";
      for (auto comma = list.find(','); comma != std::string::npos; comma = list.find(',')) {
        known.insert(list.substr(0, comma));
        list.erase(0, list.find_first_not_of(", ", comma));
      }
    }
    std::set<std::string> documented = operation.names_in("query");
    // The document describes ?key= under the path parameter of the same name, because client
    // generators need unique parameter names.
    if (operation.path.starts_with("/v1/actors/{kind}/{key}")) documented.insert("key");
    EXPECT_EQ(known, documented) << operation.text() << ": " << detail;
  }
}

TEST(FailureResponse, AdvisesAboutAnIdempotencyKeyOnlyWhenThereIsOne) {
  const auto body = [](const std::string& operation) {
    return std::string{
        failure_response(Error{Errc::outcome_unknown, "late"}, operation, "/").body.view()};
  };
  EXPECT_THAT(body("op-1"), ::testing::HasSubstr("POST /v1/operations/op-1/fence"));
  EXPECT_THAT(body(""), ::testing::HasSubstr("Check the current state before you retry"));
  EXPECT_THAT(body(""), ::testing::Not(::testing::HasSubstr("/v1/operations")));
}

TEST_F(ContractTest, UnknownMembersAndMissingBodiesAreRefused) {
  for (const Operation& operation : operations()) {
    const Value* body = operation.value->find("requestBody");
    if (body == nullptr) continue;
    for (Example example : examples_of(operation)) {
      if (const Value* required = body->find("required"); required != nullptr) {
        const auto none = send(operation, {"", example.media, "", {}}, operation.target());
        EXPECT_EQ(none.status, 400) << operation.text();
        check_answer(operation, none);
      }
      // Any JSON is a valid record value.
      if (operation.path.ends_with("/records/{key}")) continue;
      example.value.set("nonsense", Value::number("1"));
      example.text = json::to_text(example.value);
      const auto answer = send(operation, example, operation.target());
      // The body is passed to the actor, which echoes it.
      if (operation.path.ends_with("/{method}"))
        EXPECT_EQ(answer.body.view(), example.text);
      else
        EXPECT_EQ(answer.status, 400) << operation.text() << answer.body.view();
      check_answer(operation, answer);
    }
  }
}

// An invalid value in any documented request header must be rejected. That proves that the header
// is read.
TEST_F(ContractTest, HeaderParametersAreRead) {
  for (const Operation& operation : operations())
    for (const std::string& name : operation.names_in("header")) {
      const Example example = examples_of(operation).front();
      Node node;
      node.add_target_of(operation);
      const bool is_free_text = name == "Idempotency-Key" || name == "Mainstay-Note";
      Node::Fields fields{{name, is_free_text ? std::string(129, 'x') : "nonsense"}};
      std::string target = node.with_real_names(operation.target());
      if (name == "Mainstay-Session")
        target +=
            (target.find('?') == std::string::npos ? "?" : "&") + std::string{"level=session"};
      if (name == "Last-Event-ID") fields.emplace_back("Accept", "text/event-stream");
      const auto answer = node.ask(operation.method, target, example.text, fields);
      if (name == "Prefer") {  // RFC 7240 requires unknown preferences to be ignored.
        EXPECT_EQ(answer.status, 200);
        fields = {{name, "nonsense, Respond-Async"}};
        EXPECT_EQ(node.ask(operation.method, target, example.text, fields).status, 202);
        continue;
      }
      EXPECT_EQ(answer.status, 400) << operation.text() << " " << name << answer.body.view();
    }
}

}  // namespace
}  // namespace mainstay::api
