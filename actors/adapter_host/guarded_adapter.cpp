#include "actors/adapter_host/guarded_adapter.hpp"

#include <utility>

#include "runtime/base/exceptions.hpp"
#include "runtime/integration/hub/status/setup.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapter_host {

namespace {

std::string thrown_text(const char* function, const std::string& what) {
  return "the adapter threw an exception in " + std::string{function} + "(): " + what;
}

class GuardedAdapter final : public integration::ExtendedAdapter {
 public:
  explicit GuardedAdapter(std::unique_ptr<ExtendedAdapter> inner) : inner_{std::move(inner)} {}

  integration::AdapterTraits traits() const override { return inner_->traits(); }
  void take_numbers(integration::Numbers& numbers) override { inner_->take_numbers(numbers); }
  void take_notices(const integration::NoticeBoard& board) override {
    notices_ = board;
    inner_->take_notices(board);
  }
  void take_mappings(const integration::MappingsByType& mappings) override {
    inner_->take_mappings(mappings);
  }
  void take_applied(const integration::FindApplied& find) override { inner_->take_applied(find); }
  integration::ExchangeFiles* exchange_files() override { return inner_->exchange_files(); }
  std::string unreadable() const override { return inner_->unreadable(); }
  std::optional<integration::MissingFact> missing_for(
      const integration::RawMessage& message) const override {
    return inner_->missing_for(message);
  }
  std::optional<WallTime> observed_at() const override { return inner_->observed_at(); }
  void keep_truncated(const integration::TruncatedMessages& messages) override {
    inner_->keep_truncated(messages);
  }
  void take_rejections(const integration::FindRejection& find) override {
    inner_->take_rejections(find);
  }
  std::string with_totals_of(const std::string& saved, const std::string& asked) const override {
    return inner_->with_totals_of(saved, asked);
  }
  bool locks_keys() const override { return inner_->locks_keys(); }

  Result<integration::Page> fetch(const std::string& position, std::size_t most) override {
    auto page = contain("fetch", Errc::internal, &Adapter::fetch, position, most);
    if (page) setup_.watch_source(sys::monotonic_now());
    return page;
  }
  Result<bool> wait_for_news(Millis longest) override {
    return contain("wait_for_news", Errc::unavailable, &Adapter::wait_for_news, longest);
  }
  Result<std::vector<json::Value>> decode(const integration::RawMessage& message) override {
    return contain("decode", Errc::invalid_argument, &Adapter::decode, message);
  }
  Result<std::vector<json::Value>> decode_leniently(
      const integration::RawMessage& message) override {
    return contain("decode", Errc::invalid_argument, &ExtendedAdapter::decode_leniently, message);
  }
  Result<void> acknowledge(const std::string& position) override {
    return contain("acknowledge", Errc::internal, &Adapter::acknowledge, position);
  }
  integration::EffectResult apply(const integration::Effect& effect) override {
    return catching([this, &effect] { return inner_->apply(effect); },
                    [](const std::string& what) {
                      return integration::EffectResult::failed(
                          integration::Verdict::unparsable,
                          thrown_text("apply", what) +
                              ". Before you replay the operation, check whether it has reached "
                              "the external system");
                    });
  }
  Result<std::optional<json::Value>> lookup(const integration::Effect& effect) override {
    return contain("lookup", Errc::invalid_argument, &Adapter::lookup, effect);
  }
  Result<bool> has_key(const integration::Effect& effect) override {
    return contain("lookup", Errc::invalid_argument, &ExtendedAdapter::has_key, effect);
  }
  Result<void> probe() override {
    TRY(contain("probe", Errc::internal, &Adapter::probe));
    setup_.watch_destinations(sys::monotonic_now());
    return {};
  }
  Result<integration::Page> backfill(const integration::Range& range, const std::string& position,
                                     std::size_t most) override {
    return contain("backfill", Errc::invalid_argument, &Adapter::backfill, range, position, most);
  }
  Result<std::vector<integration::RawMessage>> read_items(
      const std::string& type, const std::set<std::string>& ids) override {
    return contain("read_items", Errc::internal, &ExtendedAdapter::read_items, type, ids);
  }
  Result<std::set<std::string>> deleted_among(const std::string& type,
                                              std::set<std::string> ids) override {
    return contain("deleted_among", Errc::internal, &ExtendedAdapter::deleted_among, type, ids);
  }
  Result<integration::ObservedPage> observe(const std::string& kind,
                                            const std::string& after) override {
    return contain("observe", Errc::internal, &Adapter::observe, kind, after);
  }
  Result<std::vector<integration::SetupCheck>> check_source() override {
    return contain("check_source", Errc::internal, &ExtendedAdapter::check_source);
  }
  Result<std::vector<integration::SetupCheck>> check_destinations() override {
    return contain("check_destinations", Errc::internal, &ExtendedAdapter::check_destinations);
  }
  Result<void> test_access() override {
    return contain("test_access", Errc::internal, &ExtendedAdapter::test_access);
  }

 private:
  // Calls a function of the wrapped adapter, and converts an exception into an error with `code`.
  template <class Returned, class Base, class... Parameters, class... Arguments>
  Returned contain(const char* name, Errc code, Returned (Base::*function)(Parameters...),
                   const Arguments&... arguments) {
    return catching(
        [this, function, &arguments...] { return (*inner_.*function)(arguments...); },
        [name, code](const std::string& what) { return fail(code, thrown_text(name, what)); });
  }

  const std::unique_ptr<ExtendedAdapter> inner_;
  integration::NoticeBoard notices_;
  // Repeats the adapter's checks of its own setup, and reports problems as notices.
  integration::SetupWatch setup_{*this, notices_};
};

}  // namespace

std::unique_ptr<integration::ExtendedAdapter> guarded(
    std::unique_ptr<integration::Adapter> adapter) {
  return std::make_unique<GuardedAdapter>(integration::extended(std::move(adapter)));
}

}  // namespace mainstay::adapter_host
