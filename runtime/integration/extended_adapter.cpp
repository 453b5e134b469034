#include "runtime/integration/extended_adapter.hpp"

#include "runtime/base/assert.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::integration {

namespace {

constexpr const char* missing_setting_member = "mainstay_missing";
constexpr std::string_view kept_in_parameter = "; kept-in=";
constexpr std::string_view position_extension_mark = "#extension:";

// Gives a plain Adapter the defaults of ExtendedAdapter.
class PlainAdapterWrapper final : public ExtendedAdapter {
 public:
  explicit PlainAdapterWrapper(std::unique_ptr<Adapter> inner) : inner_{std::move(inner)} {}

  AdapterTraits traits() const override { return inner_->traits(); }
  Result<Page> fetch(const std::string& position, std::size_t most) override {
    return inner_->fetch(position, most);
  }
  Result<bool> wait_for_news(Millis longest) override { return inner_->wait_for_news(longest); }
  Result<std::vector<json::Value>> decode(const RawMessage& message) override {
    return inner_->decode(message);
  }
  Result<void> acknowledge(const std::string& position) override {
    return inner_->acknowledge(position);
  }
  EffectResult apply(const Effect& effect) override { return inner_->apply(effect); }
  Result<std::optional<json::Value>> lookup(const Effect& effect) override {
    return inner_->lookup(effect);
  }
  Result<void> probe() override { return inner_->probe(); }
  Result<Page> backfill(const Range& range, const std::string& position,
                        std::size_t most) override {
    return inner_->backfill(range, position, most);
  }
  Result<ObservedPage> observe(const std::string& kind, const std::string& after) override {
    return inner_->observe(kind, after);
  }

 private:
  const std::unique_ptr<Adapter> inner_;
};

}  // namespace

void MissingDeclarations::add(std::string_view place, std::string_view advice,
                              std::string_view lines) {
  std::string block = "# In ";
  block.append(place).append(": ").append(advice).append("\n").append(lines);
  append(block);
}

void MissingDeclarations::adopt(const Error& error) {
  ASSERT(error.code == code);
  append(error.message);
}

Result<void> MissingDeclarations::check() const {
  if (text_.empty()) return {};
  return fail(code, text_);
}

void MissingDeclarations::append(const std::string& block) {
  text_.append(text_.empty() ? "" : "\n\n").append(block);
}

EffectResult held_for(MissingFact fact) {
  json::Value receipt = json::Value::object();
  receipt.set(missing_setting_member, json::Value::string(std::move(fact.setting)));
  return {Verdict::refused, std::move(receipt), std::move(fact.reason)};
}

std::string missing_setting_of(const EffectResult& result) {
  return text_of(result.receipt, missing_setting_member);
}

std::string tagged_version(std::string_view hash, std::string_view tag) {
  return std::string{"="}.append(hash).append("=").append(tag);
}

std::string source_version(const std::string& version) {
  const std::size_t mark = version.starts_with('=') ? version.find('=', 1) : std::string::npos;
  return mark == std::string::npos ? version : version.substr(mark + 1);
}

bool fits_in_letter(const std::string& body) {
  return body.size() <= letter_body_bytes_max && well_formed(body) == body &&
         json::to_text(json::Value::string(body)).size() <= letter_body_bytes_max;
}

void set_kept_in(RawMessage& message, std::string_view table) {
  message.content_type.append(kept_in_parameter).append(table);
}

std::string kept_in(std::string_view content_type) {
  const std::size_t at = content_type.find(kept_in_parameter);
  if (at == std::string_view::npos) return {};
  content_type.remove_prefix(at + kept_in_parameter.size());
  return std::string{content_type.substr(0, content_type.find(';'))};
}

PositionParts split_position(std::string_view text) {
  const std::size_t at = text.find(position_extension_mark);
  if (at == std::string_view::npos || at + position_extension_mark.size() == text.size())
    return {std::string{text}, {}};
  return {std::string{text.substr(0, at)},
          std::string{text.substr(at + position_extension_mark.size())}};
}

std::string join_position(const PositionParts& parts) {
  if (parts.extension.empty()) return parts.position;
  return parts.position + std::string{position_extension_mark} + parts.extension;
}

Result<void> NoticeBoard::report(const std::vector<Notice>& notices,
                                 std::string_view whole_kind) const {
  return sink ? sink(notices, whole_kind) : Result<void>{};
}

Result<std::vector<std::string>> NoticeBoard::reported(std::string_view kind) const {
  if (reader) return reader(kind);
  return std::vector<std::string>{};
}

void ExtendedAdapter::take_numbers(Numbers&) {}
void ExtendedAdapter::take_notices(const NoticeBoard&) {}
void ExtendedAdapter::take_mappings(const MappingsByType&) {}
void ExtendedAdapter::take_applied(const FindApplied&) {}

std::string ExtendedAdapter::unreadable() const {
  return "";
}
std::optional<MissingFact> ExtendedAdapter::missing_for(const RawMessage&) const {
  return std::nullopt;
}
Result<std::vector<json::Value>> ExtendedAdapter::decode_leniently(const RawMessage& message) {
  return decode(message);
}
void ExtendedAdapter::keep_truncated(const TruncatedMessages&) {}
void ExtendedAdapter::take_rejections(const FindRejection&) {}
std::string ExtendedAdapter::with_totals_of(const std::string&, const std::string& asked) const {
  return asked;
}
Result<std::vector<RawMessage>> ExtendedAdapter::read_items(const std::string&,
                                                            const std::set<std::string>&) {
  return std::vector<RawMessage>{};
}
Result<std::set<std::string>> ExtendedAdapter::deleted_among(const std::string&,
                                                             std::set<std::string> ids) {
  ids.clear();
  return ids;
}

Result<bool> ExtendedAdapter::has_key(const Effect& effect) {
  TRY_ASSIGN(const auto found, lookup(effect));
  return found.has_value();
}
bool ExtendedAdapter::locks_keys() const {
  return false;
}

std::optional<WallTime> ExtendedAdapter::observed_at() const {
  return std::nullopt;
}
ExchangeFiles* ExtendedAdapter::exchange_files() {
  return nullptr;
}
Result<std::vector<SetupCheck>> ExtendedAdapter::check_source() {
  return fail(Errc::unsupported, "the adapter cannot check its source");
}
Result<std::vector<SetupCheck>> ExtendedAdapter::check_destinations() {
  return fail(Errc::unsupported, "the adapter cannot check its destinations");
}
Result<void> ExtendedAdapter::test_access() {
  return fail(Errc::unsupported, "the adapter has no access test");
}

std::unique_ptr<ExtendedAdapter> extended(std::unique_ptr<Adapter> adapter) {
  if (dynamic_cast<ExtendedAdapter*>(adapter.get()) == nullptr)
    return std::make_unique<PlainAdapterWrapper>(std::move(adapter));
  return std::unique_ptr<ExtendedAdapter>{static_cast<ExtendedAdapter*>(adapter.release())};
}

}  // namespace mainstay::integration
