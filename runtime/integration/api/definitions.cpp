// The routes that show an adapter's definition as this node has loaded it, and test a sample file
// against it. Neither route needs a quorum.
#include <algorithm>

#include "runtime/api/body.hpp"
#include "runtime/api/steering.hpp"
#include "runtime/base/base64.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/api/flows.hpp"
#include "runtime/integration/api/previews.hpp"
#include "runtime/integration/api/sample_file.hpp"
#include "runtime/integration/hub/collections.hpp"

namespace mainstay::api {

namespace {

using json::Value;

constexpr std::size_t sample_bytes_max = limits::mib;
constexpr std::size_t sample_name_bytes_max = 240;

Result<std::string> defined_adapter_of(const Call& call, const integration::Definitions& loaded) {
  TRY(check_query(call.request, {}));
  TRY(need_collections(call.principal, {integration::hub::adapters}));
  TRY_ASSIGN(std::string name, placed_name_of(call.request, placement::adapters));
  const HubOptions& options = hub_state(*call.context).options;
  if (options.show_definition && options.test_sample &&
      integration::definition_named(loaded, name) != nullptr)
    return name;
  return fail(Errc::not_found, "this node has no valid definition of adapter '" + name +
                                   "'. Correct the definition, or ask a node that has it");
}

void show_definition(const CallPtr& call) {
  const auto loaded = adapter_definitions(*call->context);
  const auto name = defined_adapter_of(*call, *loaded);
  if (!name) return call->refuse(name.error());
  Value shown = hub_state(*call->context).options.show_definition(*name);
  shown.set("node", Value::number(call->backend().cluster().self.value));
  // If the definition's files currently have an error, the node shows the last valid definition and
  // marks it as outdated.
  shown.set("outdated", Value::boolean(loaded->mistakes.contains(*name)));
  call->answer(http::json_response(200, json::to_text(shown)));
}

Result<void> take_sample_file(Members& members, SampleFile& sample) {
  TRY_ASSIGN(sample.name, members.text("name"));
  const std::string& name = sample.name;
  // The name must not be empty or consist only of dots, such as "..". It must not contain '/' or a
  // control character.
  if (name.find_first_not_of('.') == std::string::npos || name.size() > sample_name_bytes_max ||
      std::any_of(name.begin(), name.end(), [](unsigned char c) { return c == '/' || c < ' '; }))
    return members.at("name").wrong(
        "must be a file name of at most 240 bytes, without a directory");
  TRY_ASSIGN(std::string encoded, members.text("content"));
  std::erase_if(encoded, [](char c) { return c == '\n' || c == '\r'; });
  sample.content = bytes_of_base64(encoded);
  // The decoder stops silently at an invalid character. Encoding the result again detects that, and
  // tolerates missing padding.
  if (!base64(sample.content).starts_with(encoded))
    return members.at("content").wrong("must be the file's bytes in Base64");
  if (sample.content.size() > sample_bytes_max)
    return members.at("content").wrong(
        Errc::too_large, "is larger than 1 MiB. Test larger files with `mainstay map test`");
  return {};
}

Result<SampleFile> sample_of(const Call& call, std::string& wrong_at) {
  SampleFile sample;
  sample.definitions = adapter_definitions(*call.context);
  sample.now = call.context->clock.wall();
  TRY_ASSIGN(sample.adapter, defined_adapter_of(call, *sample.definitions));
  TRY_ASSIGN(const Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY(take_sample_file(members, sample));
  // Each of these optional fields selects what the sample is tested as. It is a message of a type,
  // a record of an exported collection, or the data for a reconciliation.
  int uses = 0;
  for (const auto& [field, use] : {std::pair{"type", &sample.type},
                                   {"export", &sample.exported},
                                   {"reconcile", &sample.reconcile}}) {
    TRY_ASSIGN(const auto given, members.optional_text(field));
    *use = given.value_or("");
    if (given && ++uses > 1)
      return members.location().wrong(R"(can have only one of "type", "export" and "reconcile")");
  }
  TRY(members.finish());
  return sample;
}

void test_sample(const CallPtr& call) {
  std::string wrong_at;
  auto sample = sample_of(*call, wrong_at);
  if (!sample) return call->refuse(sample.error(), {}, wrong_at);
  const HubOptions& options = hub_state(*call->context).options;
  options.test_sample(*std::move(sample), [call](const Result<Value>& result) {
    if (!result) return call->refuse(result.error());
    // An error can quote bytes of the file that are not UTF-8.
    call->answer(http::json_response(200, well_formed(json::to_text(*result))));
  });
}

}  // namespace

void add_definition_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/adapters/{adapter}/definition", show_definition);
  routes.add(http::Method::post, "/v1/adapters/{adapter}/test", test_sample);
}

}  // namespace mainstay::api
