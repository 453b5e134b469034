#include "runtime/integration/adapter.hpp"

#include <algorithm>
#include <charconv>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/integration/capabilities.hpp"

namespace mainstay::integration {

namespace {

constexpr std::string_view verdicts[] = {"done",     "transient", "unknown",
                                         "conflict", "refused",   "unparsable"};

constexpr const char* wait_member = "retry_after_ms";
constexpr const char* otherwise_member = "other_content";
constexpr Millis wait_max{24 * 3'600'000};
// The topic is a JSON string and always the last parameter, so it may contain any text.
constexpr std::string_view topic_parameter = "; mainstay-topic=";
constexpr std::string_view covers_parameter = "; mainstay-version=content";

std::size_t topic_start(std::string_view content_type) {
  return std::min(content_type.find(topic_parameter), content_type.size());
}

Failure adapter_cannot(const char* what) {
  return fail(Errc::unsupported, std::string{"this adapter cannot "} + what);
}

}  // namespace

// Released libraries have the layout of AdapterKinds compiled in, so a kind's description travels
// inside its factory. The type is not private to this file, because the node must recognize the
// objects that a library has created.
struct DescribedFactory {
  AdapterFactory make;
  DescribeAdapter describe;

  Result<std::unique_ptr<Adapter>> operator()(const AdapterContext& context) const {
    return make(context);
  }
};

std::string_view to_string(Verdict verdict) {
  return verdicts[static_cast<std::size_t>(verdict)];
}

std::optional<Verdict> verdict_of(std::string_view name) {
  for (std::size_t i = 0; i < std::size(verdicts); ++i)
    if (verdicts[i] == name) return static_cast<Verdict>(i);
  return std::nullopt;
}

std::string state_version(std::string_view content) {
  return "=" + hex_of(xxh3_128(content));
}
bool is_state_version(std::string_view version) {
  return version.starts_with('=');
}

void set_topic(RawMessage& message, std::string_view topic) {
  message.content_type.resize(topic_start(message.content_type));
  message.content_type += topic_parameter;
  json::append_string(message.content_type, topic);
}

std::string topic_in(std::string_view content_type) {
  const std::size_t start = topic_start(content_type);
  if (start == content_type.size()) return "";
  const auto topic = json::parse(content_type.substr(start + topic_parameter.size()));
  return topic && topic->is(json::Type::string) ? topic->text() : "";
}

void set_version_covers_content(RawMessage& message) {
  message.content_type.insert(topic_start(message.content_type), covers_parameter);
}

bool version_covers_content(const RawMessage& message) {
  return message.content_type.find(covers_parameter) < topic_start(message.content_type);
}

// The pause is stored in the receipt, which a failed result does not otherwise use. An additional
// field in EffectResult would change the memory layout that adapter libraries depend on.
EffectResult asked_to_wait(EffectResult result, Millis pause) {
  result.receipt = json::Value::object({{wait_member, json::Value::number(pause.count())}});
  return result;
}

std::optional<Millis> wait_asked_by(const EffectResult& result) {
  if (!result.receipt.is(json::Type::object)) return std::nullopt;
  const json::Value* wait = result.receipt.find(wait_member);
  if (wait == nullptr || !wait->is(json::Type::number)) return std::nullopt;
  const std::string& digits = wait->text();
  std::int64_t millis = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), millis);
  return std::clamp(Millis{millis}, Millis{0}, wait_max);
}

EffectResult known_otherwise(EffectResult result) {
  if (!result.receipt.is(json::Type::object)) result.receipt = json::Value::object();
  result.receipt.set(otherwise_member, json::Value::boolean(true));
  return result;
}

bool is_known_otherwise(const EffectResult& result) {
  return result.receipt.is(json::Type::object) && result.receipt.find(otherwise_member) != nullptr;
}

Result<Page> Adapter::fetch(const std::string&, std::size_t) {
  return adapter_cannot("fetch");
}
Result<bool> Adapter::wait_for_news(Millis) {
  return adapter_cannot("wait for notifications about new messages");
}
Result<void> Adapter::acknowledge(const std::string&) {
  return {};
}
EffectResult Adapter::apply(const Effect&) {
  return EffectResult::failed(Verdict::refused,
                              "this adapter does not support outbound operations");
}
Result<std::optional<json::Value>> Adapter::lookup(const Effect&) {
  return adapter_cannot("look up outbound operations");
}
Result<void> Adapter::probe() {
  return adapter_cannot("test its connection with a probe");
}
Result<Page> Adapter::backfill(const Range&, const std::string&, std::size_t) {
  return adapter_cannot("read past data for a backfill");
}
Result<ObservedPage> Adapter::observe(const std::string&, const std::string&) {
  return adapter_cannot("read data for reconciliation");
}

void AdapterKinds::add(std::string kind, AdapterFactory factory, DescribeAdapter describe) {
  add(std::move(kind), DescribedFactory{std::move(factory), std::move(describe)});
}

Capabilities AdapterKinds::capabilities_of(std::string_view kind,
                                           const json::Value& settings) const {
  const auto found = factories_.find(kind);
  if (found == factories_.end()) return {};
  const auto* described = found->second.target<DescribedFactory>();
  return described != nullptr ? described->describe(settings) : Capabilities{};
}

Result<std::unique_ptr<Adapter>> AdapterKinds::make(std::string_view kind,
                                                    const AdapterContext& context) const {
  const auto found = factories_.find(kind);
  if (found != factories_.end()) return found->second(context);
  std::string known;
  for (const auto& [name, factory] : factories_) known += (known.empty() ? "" : ", ") + name;
  return fail(Errc::not_found,
              "unknown adapter kind '" + std::string{kind} + "'. Available kinds: " + known);
}

std::vector<std::string> AdapterKinds::names() const {
  std::vector<std::string> names;
  names.reserve(factories_.size());
  for (const auto& [name, factory] : factories_) names.push_back(name);
  return names;
}

}  // namespace mainstay::integration
