#include "actors/adapter_host/guarded_adapter.hpp"

#include <utility>

#include "runtime/base/exceptions.hpp"
#include "runtime/integration/hub/adapter_warnings.hpp"
#include "runtime/integration/hub/exchange_files.hpp"
#include "runtime/integration/hub/inbound/deleted_items.hpp"
#include "runtime/integration/hub/inbound/listed_items.hpp"
#include "runtime/integration/hub/inbound/running_totals.hpp"
#include "runtime/integration/hub/letters/holds.hpp"
#include "runtime/integration/hub/letters/letter_size.hpp"
#include "runtime/integration/hub/outbound/applied_operations.hpp"
#include "runtime/integration/hub/outbound/numbers.hpp"
#include "runtime/integration/hub/status/setup.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapter_host {

namespace {

std::string thrown_text(const char* function, const std::string& what) {
  return "the adapter threw an exception in " + std::string{function} + "(): " + what;
}

// The hub detects an adapter's optional interfaces with dynamic_cast. The wrapper therefore
// implements them all, and forwards a call only if the wrapped adapter has that interface.
class GuardedAdapter final : public integration::Adapter,
                             public integration::Numbered,
                             public integration::KeepsTruncated,
                             public integration::KeepsTotals,
                             public integration::FindsDeleted,
                             public integration::ReadsListedItems,
                             public integration::SkipsUnreadable,
                             public integration::HoldsMessages,
                             public integration::ObservesPast,
                             public integration::TestsLookups,
                             public integration::FindsKeys,
                             public integration::LocksKeys,
                             public integration::ReportsNotices,
                             public integration::ExchangesFiles {
 public:
  explicit GuardedAdapter(std::unique_ptr<integration::Adapter> inner) : inner_{std::move(inner)} {
    if (auto* checks = dynamic_cast<integration::ChecksSetup*>(inner_.get()))
      setup_.emplace(*checks, *this);
  }

  integration::AdapterTraits traits() const override { return inner_->traits(); }
  void take_numbers(integration::Numbers& numbers) override {
    if (auto* numbered = dynamic_cast<integration::Numbered*>(inner_.get()))
      numbered->take_numbers(numbers);
  }
  void take_notice_sink(Sink sink) override {
    if (auto* reporter = dynamic_cast<integration::ReportsNotices*>(inner_.get()))
      reporter->take_notice_sink(sink);
    ReportsNotices::take_notice_sink(std::move(sink));
  }
  void take_notice_reader(Reader reader) override {
    if (auto* reporter = dynamic_cast<integration::ReportsNotices*>(inner_.get()))
      reporter->take_notice_reader(std::move(reader));
  }
  void take_applied(const integration::FindApplied& find) override {
    if (auto* tester = dynamic_cast<integration::TestsLookups*>(inner_.get()))
      tester->take_applied(find);
  }
  integration::ExchangeFiles* exchange_files() override { return exchange_files_of(*inner_); }
  std::string unreadable() const override {
    const auto* skipping = dynamic_cast<const integration::SkipsUnreadable*>(inner_.get());
    return skipping != nullptr ? skipping->unreadable() : "";
  }
  std::optional<integration::MissingFact> missing_for(
      const integration::RawMessage& message) const override {
    const auto* holder = dynamic_cast<const integration::HoldsMessages*>(inner_.get());
    return holder != nullptr ? holder->missing_for(message) : std::nullopt;
  }
  std::optional<WallTime> observed_at() const override {
    const auto* observer = dynamic_cast<const integration::ObservesPast*>(inner_.get());
    return observer != nullptr ? observer->observed_at() : std::nullopt;
  }
  void keep_truncated(const integration::TruncatedMessages& messages) override {
    if (auto* keeper = dynamic_cast<integration::KeepsTruncated*>(inner_.get()))
      keeper->keep_truncated(messages);
  }
  void take_mappings(const integration::MappingsByType& mappings) override {
    if (auto* reader = dynamic_cast<integration::ReadsMappings*>(inner_.get()))
      reader->take_mappings(mappings);
  }
  std::string with_totals_of(const std::string& saved, const std::string& asked) const override {
    const auto* keeper = dynamic_cast<const integration::KeepsTotals*>(inner_.get());
    return keeper == nullptr ? asked : keeper->with_totals_of(saved, asked);
  }

  Result<integration::Page> fetch(const std::string& position, std::size_t most) override {
    auto page = contain("fetch", Errc::internal, &Adapter::fetch, position, most);
    if (page && setup_) setup_->watch_source(sys::monotonic_now());
    return page;
  }
  Result<bool> wait_for_news(Millis longest) override {
    return contain("wait_for_news", Errc::unavailable, &Adapter::wait_for_news, longest);
  }
  Result<std::vector<json::Value>> decode(const integration::RawMessage& message) override {
    return contain("decode", Errc::invalid_argument, &Adapter::decode, message);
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
    return catching([this, &effect] { return knows_key(*inner_, effect); },
                    [](const std::string& what) {
                      return fail(Errc::invalid_argument, thrown_text("lookup", what));
                    });
  }
  bool locks_keys() const override { return has_key_locks(*inner_); }
  Result<void> probe() override {
    TRY(contain("probe", Errc::internal, &Adapter::probe));
    if (setup_) setup_->watch_destinations(sys::monotonic_now());
    return {};
  }
  Result<integration::Page> backfill(const integration::Range& range, const std::string& position,
                                     std::size_t most) override {
    return contain("backfill", Errc::invalid_argument, &Adapter::backfill, range, position, most);
  }
  Result<std::vector<integration::RawMessage>> read_items(
      const std::string& type, const std::set<std::string>& ids) override {
    auto* reader = dynamic_cast<integration::ReadsListedItems*>(inner_.get());
    if (reader == nullptr) return std::vector<integration::RawMessage>{};
    return catching([reader, &type, &ids] { return reader->read_items(type, ids); },
                    [](const std::string& what) {
                      return fail(Errc::internal, thrown_text("read_items", what));
                    });
  }
  Result<std::set<std::string>> deleted_among(const std::string& type,
                                              std::set<std::string> ids) override {
    auto* finder = dynamic_cast<integration::FindsDeleted*>(inner_.get());
    if (finder == nullptr) return std::set<std::string>{};
    return catching([finder, &type, &ids] { return finder->deleted_among(type, std::move(ids)); },
                    [](const std::string& what) {
                      return fail(Errc::internal, thrown_text("deleted_among", what));
                    });
  }
  Result<integration::ObservedPage> observe(const std::string& kind,
                                            const std::string& after) override {
    return contain("observe", Errc::internal, &Adapter::observe, kind, after);
  }

 private:
  // Calls a function of the wrapped adapter, and converts an exception into an error with `code`.
  template <class Returned, class... Parameters, class... Arguments>
  Returned contain(const char* name, Errc code, Returned (Adapter::*function)(Parameters...),
                   const Arguments&... arguments) {
    return catching(
        [this, function, &arguments...] { return (*inner_.*function)(arguments...); },
        [name, code](const std::string& what) { return fail(code, thrown_text(name, what)); });
  }

  const std::unique_ptr<integration::Adapter> inner_;
  // Repeats the wrapped adapter's checks of its own setup, and reports problems as notices. It is
  // empty if the adapter has no such checks.
  std::optional<integration::SetupWatch> setup_;
};

}  // namespace

std::unique_ptr<integration::Adapter> guarded(std::unique_ptr<integration::Adapter> adapter) {
  return std::make_unique<GuardedAdapter>(std::move(adapter));
}

}  // namespace mainstay::adapter_host
