// Tests complete OpenID Connect sign-ins against a scripted identity provider on the loopback
// address.
#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <future>
#include <map>
#include <memory>
#include <mutex>

#include <gmock/gmock.h>

#include "runtime/api/oidc/claims.hpp"
#include "runtime/api/oidc/client.hpp"
#include "runtime/api/oidc/settings.hpp"
#include "runtime/base/base64.hpp"
#include "runtime/base/json.hpp"
#include "runtime/net/http/server.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/net/tls/certificates.hpp"
#include "tests/unit/net/tls/temporary_directory.hpp"

namespace mainstay::oidc {
namespace {

using json::Value;
using ::testing::HasSubstr;
using Fields = std::map<std::string, std::string>;
using Texts = std::vector<std::string>;

constexpr const char* discovery_path = "/.well-known/openid-configuration";
constexpr const char* plant_groups = R"(
[groups]
it = {role = "admin"}
planners = {role = "writer", collections = ["orders"], read = ["items"]}
pickers = {role = "writer", collections = ["wms-*", "orders"]}
auditors = {role = "reader", audit = true}
guests = {role = "writer", read = ["items"]}
)";

Fields fields_of(std::string_view form) {
  const http::Query fields = http::parse_query(form).value();
  return {fields.begin(), fields.end()};
}

std::string base64url(const std::string& bytes) {
  std::string text = base64(bytes);
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return text.substr(0, text.find('='));
}

std::string patched(const std::string& text, const std::string& patch) {
  Value value = json::parse(text).value();
  json::merge(value, json::parse(patch).value());
  return json::to_text(value);
}

template <class T>
std::string reason(const Result<T>& result, Errc expected = Errc::unauthorized) {
  if (result) return "accepted";
  EXPECT_EQ(result.error().code, expected) << result.error().message;
  return result.error().message;
}

class SignIn : public ::testing::Test, public sys::Clock {
 public:
  MonotonicTime monotonic() const override { return {}; }
  WallTime wall() const override { return WallTime{} + Millis{1'000'000}; }

 protected:
  void SetUp() override {
    ::setenv("no_proxy", "*", 1);
    const auto ca = directory_.path() / "ca";
    const WallTime now = sys::system_clock().wall();
    ASSERT_TRUE(tls::make_authority(ca, "plant", now));
    ASSERT_TRUE(tls::make_node_certificate(ca, {"plant", NodeId{1}}, {"127.0.0.1"}, now));
    std::filesystem::copy_file(tls::authority_file(ca), directory_.path() / "ca.pem");
    http::ServerOptions options;
    options.listen = {.host = "127.0.0.1", .port = 0};
    options.tls_certificate = tls::node_certificate_file(ca, NodeId{1});
    options.tls_key = tls::node_key_file(ca, NodeId{1});
    const auto handle = [this](const http::Request& request, const http::Responder& responder) {
      const std::lock_guard lock{mutex_};
      Fields& form = requests_[request.target];
      form = fields_of(request.body.view());
      if (const auto header = request.headers.find("Authorization")) form["header"] = *header;
      responder.answer(form.contains("client_secret") && form.at("code") == "basic-only"
                           ? http::json_response(400, R"({"error":"invalid_client"})")
                           : responses_[request.target]);
    };
    server_ = http::Server::start(options, sys::system_clock(), handle).value();
    issuer_ = "https://127.0.0.1:" + std::to_string(server_->endpoint().port) + "/";
    save("secret", "\xEF\xBB\xBF a+b&c\r\n");
    configure("");
    publish("{}");
    serve("/user", 401, "");
  }

  void save(const std::string& name, const std::string& text) {
    std::ofstream{directory_.path() / name} << text;
  }
  void configure(const std::string& more, const std::string& trust = "ca_file = 'ca.pem'\n") {
    save(settings_file,
         "issuer = '" + issuer_ + "'\nclient_id = 'urn:plant'\n" + trust + more + plant_groups);
  }
  void serve(const std::string& path, int status, const std::string& body) {
    const std::lock_guard lock{mutex_};
    responses_[path] = http::json_response(status, body);
  }
  void publish(const std::string& patch) {
    const Value metadata =
        Value::object({{"issuer", Value::string(issuer_)},
                       {"authorization_endpoint", Value::string(issuer_ + "login?tenant=7")},
                       {"token_endpoint", Value::string(issuer_ + "token")},
                       {"userinfo_endpoint", Value::string(issuer_ + "user")}});
    serve(discovery_path, 200, patched(json::to_text(metadata), patch));
  }
  // Returns the form fields of the last request to `path`. The entry "header" holds the request's
  // Authorization header.
  Fields sent_to(const std::string& path) {
    const std::lock_guard lock{mutex_};
    return requests_[path];
  }

  Result<Fields> start() {
    const auto result = std::make_shared<std::promise<Result<std::string>>>();
    auto future = result->get_future();
    client_.start(attempt_,
                  [result](Result<std::string> got) { result->set_value(std::move(got)); });
    TRY_ASSIGN(const std::string url, future.get());
    EXPECT_THAT(url, ::testing::StartsWith(issuer_ + "login?"));
    query_ = fields_of(url.substr(url.find('?') + 1));
    callback_.state = query_["state"];
    return query_;
  }
  Result<Person> finish() {
    const auto result = std::make_shared<std::promise<Result<Person>>>();
    auto future = result->get_future();
    client_.finish(attempt_, callback_,
                   [result](Result<Person> got) { result->set_value(std::move(got)); });
    return future.get();
  }
  // Runs a sign-in. The arguments are JSON merge patches that modify the ID token's claims and the
  // token response, which are both valid by default.
  Result<Person> sign_in(const std::string& claims = "{}", const std::string& tokens = "{}") {
    if (query_.empty()) TRY(start());
    const std::string valid = R"({"sub":"7","aud":"urn:plant","iat":900,"exp":2000,"groups":"it",
      "preferred_username":"account","iss":")" +
                              issuer_ + R"(","nonce":")" + query_["nonce"] + "\"}";
    const std::string token =
        base64url(header_) + "." + base64url(patched(valid, claims)) + ".c2ln";
    serve("/token", 200,
          patched(R"({"token_type":"bEARER","access_token":"A","id_token":")" + token + "\"}",
                  tokens));
    return finish();
  }

  fixtures::TemporaryDirectory directory_;
  std::string issuer_, header_ = R"({"alg":"RS256"})";
  // The verifier and its challenge are the test vector of RFC 7636, appendix B.
  Attempt attempt_{"dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk", "https://plant.example/?a&b"};
  Callback callback_{"c+d=&", "", std::nullopt};
  Fields query_;
  std::mutex mutex_;
  std::map<std::string, http::Response> responses_;
  std::map<std::string, Fields> requests_;
  std::unique_ptr<http::Server> server_;
  Client client_{directory_.path(), *this};
};

TEST_F(SignIn, APublicClientUsesTheCodeFlowWithPkce) {
  const Person person = sign_in().value();
  EXPECT_EQ(person.subject, "7");
  EXPECT_EQ(person.session, std::chrono::hours{8});
  EXPECT_NE(query_["state"], query_["nonce"]);
  query_.erase("state");
  query_.erase("nonce");
  EXPECT_EQ(query_, (Fields{{"tenant", "7"},
                            {"response_type", "code"},
                            {"client_id", "urn:plant"},
                            {"redirect_uri", attempt_.redirect_uri},
                            {"scope", "openid profile"},
                            {"code_challenge", "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM"},
                            {"code_challenge_method", "S256"}}));
  EXPECT_EQ(sent_to("/token"), (Fields{{"grant_type", "authorization_code"},
                                       {"code", "c+d=&"},
                                       {"client_id", "urn:plant"},
                                       {"redirect_uri", attempt_.redirect_uri},
                                       {"code_verifier", attempt_.verifier}}));
  EXPECT_EQ(sent_to("/user"), Fields{});
}

// See RFC 6749, sections 2.3 and 2.3.1.
TEST_F(SignIn, TheSecretIsFormEncodedAndSentInOneWayPerRequest) {
  configure("client_secret_file = 'secret'");
  const auto credentials = [this] {
    EXPECT_EQ(reason(sign_in()), "accepted");
    return sent_to("/token")["header"] + sent_to("/token")["client_secret"];
  };
  // The Base64 encoding of "urn%3Aplant:a%2Bb%26c".
  const std::string basic = "Basic dXJuJTNBcGxhbnQ6YSUyQmIlMjZj";
  EXPECT_EQ(credentials(), basic);
  publish(R"({"token_endpoint_auth_methods_supported":["client_secret_post"]})");
  EXPECT_EQ(credentials(), "a+b&c");
  callback_.code = "basic-only";
  EXPECT_EQ(credentials(), basic);
}

// See OpenID Connect Core 1.0, sections 2 and 3.1.3.7. The current time is 1000, and the client
// allows 60 seconds of clock skew.
TEST_F(SignIn, EachClaimOfTheIdTokenIsValidated) {
  for (const auto& [patch, expected] :
       Fields{{R"({"exp":940.5,"nbf":1.06e3,"aud":["urn:plant"],"azp":"urn:plant"})", "accepted"},
              {R"({"exp":940})", "expired"},
              {R"({"exp":"2000"})", "expired"},
              {R"({"nbf":1061})", "not valid yet"},
              {R"({"iss":null})", "issuer"},
              {R"({"aud":["urn:plant","other"]})", "audience"},
              {R"({"aud":["other","urn:plant"],"azp":"urn:plant"})", "accepted"},
              {R"({"aud":["other"],"azp":"urn:plant"})", "audience"},
              {R"({"aud":null})", "audience"},
              {R"({"azp":"other"})", "audience"},
              {R"({"nonce":null})", "nonce"},
              {R"({"iat":null})", "time of issue"},
              {R"({"sub":")" + std::string(255, '?') + "\"}", "accepted"},
              {R"({"sub":")" + std::string(256, '~') + "\"}", "subject"}})
    EXPECT_THAT(reason(sign_in(patch)), HasSubstr(expected)) << patch;
  EXPECT_THAT(reason(sign_in("{}", R"({"token_type":"DPoP"})")), HasSubstr("Bearer"));
  EXPECT_THAT(reason(sign_in("{}", R"({"id_token":null})")), HasSubstr("missing"));
  header_ = R"({"alg":"NoNe"})";
  EXPECT_THAT(reason(sign_in()), HasSubstr("unsigned"));
}

// See RFC 6749, section 10.12, and RFC 9207, section 2.4.
TEST_F(SignIn, TheCodeOfAnotherAttemptOrIssuerIsNotSent) {
  publish(R"({"authorization_response_iss_parameter_supported":true})");
  EXPECT_THAT(reason(sign_in()), HasSubstr("'iss'"));
  callback_.issuer = issuer_.substr(0, issuer_.size() - 1);
  EXPECT_THAT(reason(finish()), HasSubstr("'iss'"));
  callback_.issuer = issuer_;
  attempt_.redirect_uri += 'x';
  EXPECT_THAT(reason(finish()), HasSubstr("another sign-in"));
  EXPECT_EQ(sent_to("/token"), Fields{});
  attempt_.redirect_uri.pop_back();
  EXPECT_EQ(reason(finish()), "accepted");
}

TEST_F(SignIn, AFaultyProviderIsUnavailableButAUsedCodeIsUnauthorized) {
  ASSERT_TRUE(start());
  serve("/token", 400, R"({"error":"invalid_grant","error_description":"used twice"})");
  EXPECT_THAT(reason(finish()), HasSubstr("used twice"));
  serve("/token", 200, "<html>");
  EXPECT_THAT(reason(finish(), Errc::unavailable), HasSubstr("without the expected JSON"));
  publish(R"({"issuer":"other"})");
  EXPECT_THAT(reason(start(), Errc::unavailable), HasSubstr("issuer is 'other'"));
  publish(R"({"token_endpoint":"http)" + issuer_.substr(5) + "\"}");
  EXPECT_THAT(reason(start(), Errc::unavailable), HasSubstr("token_endpoint must start with"));
  publish("{}");
  configure("", "");
  EXPECT_THAT(reason(start(), Errc::unavailable), HasSubstr("cannot reach"));
}

TEST_F(SignIn, OnlyRepeatedFaultsOfTheSetUpAreAProblem) {
  ASSERT_TRUE(start());
  for (const std::string error :
       {"invalid_grant", "invalid_grant", "invalid_client", "invalid_client"}) {
    EXPECT_EQ(client_.problem(), "");
    serve("/token", 400, R"({"error":")" + error + "\"}");
    ASSERT_FALSE(finish());
  }
  ASSERT_TRUE(start());
  EXPECT_THAT(client_.problem(), HasSubstr("invalid_client"));
  ASSERT_FALSE(sign_in(R"({"exp":1})"));
  EXPECT_THAT(client_.problem(), HasSubstr("clocks"));
  ASSERT_TRUE(sign_in());
  EXPECT_EQ(client_.problem(), "");
  save(settings_file, "hidden");
  EXPECT_THAT(client_.problem(), ::testing::StartsWith("sign-in.conf is not valid"));
}

TEST_F(SignIn, UserinfoOnlyFillsGapsForTheSameSubject) {
  EXPECT_THAT(reason(sign_in(R"({"groups":null,"_claim_names":{"groups":"s"}})").value().rights,
                     Errc::forbidden),
              HasSubstr("too many groups"));
  serve("/user", 200, R"({"sub":"7","groups":["auditors"],"upn":"second"})");
  Person person = sign_in(R"({"groups":[]})").value();
  EXPECT_EQ(person.name + " " + person.rights.value().role, "account reader");
  EXPECT_EQ(sent_to("/user")["header"], "Bearer A");
  person = sign_in(R"({"preferred_username":null,"name":"Full Name"})").value();
  EXPECT_EQ(person.name + " " + person.rights.value().role, "second admin");
  EXPECT_THAT(reason(sign_in(R"({"groups":[],"sub":"8"})")), HasSubstr("another subject"));
}

TEST_F(SignIn, ANameIsOneShortLineOfWholeCharacters) {
  EXPECT_EQ(sign_in(R"({"name":" Full\nName\u007f"})").value().name, "Full Name (account)");
  const std::string long_name = R"({"name":")" + std::string(62, 'x') + "仓库\"}";
  EXPECT_EQ(sign_in(long_name).value().name, "account");
  configure("name_claim = 'name'");
  EXPECT_EQ(sign_in(long_name).value().name, std::string(62, 'x'));
}

TEST_F(SignIn, TheHighestRoleCoversOnlyTheCollectionsOfItsGroups) {
  configure("groups_claim = 'plant.example.roles'");
  const auto rights_for = [this](const std::string& groups) {
    return sign_in(R"({"plant":{},"plant.example":{"roles":)" + groups + "}}").value().rights;
  };
  const Rights mixed = rights_for(R"(["/planners",{"code":"pickers"},"auditors",7])").value();
  EXPECT_EQ(mixed.role, "writer");
  EXPECT_THAT(mixed.collections.value_or(Texts{}),
              ::testing::UnorderedElementsAre("orders", "wms-*"));
  EXPECT_THAT(mixed.read, ::testing::Contains("*"));
  EXPECT_TRUE(mixed.audit);
  EXPECT_EQ(mixed.write, Texts{});
  EXPECT_EQ(rights_for(R"("guests")").value().collections, Texts{});
  EXPECT_EQ(rights_for(R"(["it","guests"])").value().collections, std::nullopt);
  EXPECT_THAT(reason(rights_for(R"(["IT","/other/it"])"), Errc::forbidden),
              HasSubstr("[IT, /other/it]"));
}

TEST(GroupRights, AHigherGroupLeavesTheRolesOfTheLowerOnes) {
  Settings settings;
  settings.groups["planners"] = {"writer", Texts{"orders"}, {}};
  settings.groups["shift"] = {"operator", Texts{"hub-*"}, {}};
  settings.groups["tools"] = {"admin", Texts{"tools"}, {}};
  const Rights all = rights_of(settings, {"planners", "shift", "tools"}).value();
  EXPECT_EQ(all.role, "admin");
  EXPECT_EQ(all.collections, Texts{"tools"});
  EXPECT_EQ(all.operate, Texts{"hub-*"});
  EXPECT_EQ(all.write, Texts{"orders"});
}

TEST_F(SignIn, AnErrorNamesItsSettingButNotToTheBrowser) {
  const auto error = [this] {
    return reason(load_settings(directory_.path()), Errc::invalid_argument);
  };
  save("two-lines", "a\nb");
  for (const auto& [line, expected] :
       Fields{{"session = '168h'", "accepted"},
              {"session = '169h'", "session"},
              {"client_secret_file = 'two-lines'", "one line"},
              {"ca_file = 'secret'", "PEM"},
              {"ca_file = 'absent'", "ca_file"},
              {"[groups.x]\nrole = 'Admin'", "groups.x.role"},
              {"[groups.x]\nrole = 'reader'\nread = ['a*b']", "groups.x.read"},
              {"[groups.x]\nrole = 'writer'\ncollection = ['a']", "groups.x.collection"}}) {
    configure(line, "");
    EXPECT_THAT(error(), HasSubstr(expected)) << line;
  }
  save(settings_file, "client_id = 'a'\nissuer = '" + issuer_ + "'");
  EXPECT_THAT(error(), HasSubstr("[groups.NAME]"));
  issuer_ += discovery_path;
  configure("");
  EXPECT_THAT(error(), HasSubstr("issuer"));
  EXPECT_THAT(reason(start(), Errc::unavailable),
              ::testing::AllOf(HasSubstr("--check-config"), ::testing::Not(HasSubstr("issuer"))));
}

TEST_F(SignIn, SettingsApplyWithoutARestartUntilTheClientStops) {
  std::filesystem::remove(directory_.path() / settings_file);
  EXPECT_FALSE(client_.is_configured());
  configure("scopes = ['roles', 'openid']");
  EXPECT_TRUE(client_.is_configured());
  EXPECT_EQ(start().value()["scope"], "roles openid");
  configure("scopes = []");
  EXPECT_EQ(start().value()["scope"], "openid");
  client_.stop();
  EXPECT_THAT(reason(start(), Errc::busy), HasSubstr("Retry"));
}

}  // namespace
}  // namespace mainstay::oidc
