// Connects the hub's adapter interface to the ODBC classes. The Poller turns table rows into
// inbound messages. A Writer performs one outbound operation (Effect). observe() lists rows for
// reconciliation, which compares them with the hub's records.
#include "actors/adapters/odbc/odbc_adapter.hpp"

#include <algorithm>

#include "actors/adapters/common/settings.hpp"
#include "actors/adapters/odbc/poller.hpp"
#include "actors/adapters/odbc/writer.hpp"
#include "actors/adapters/sql/documents.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapters {

namespace odbc {
namespace {

using integration::Effect;
using integration::ObservedPage;
using integration::Page;

constexpr std::size_t observed_rows_max = 2000;  // The most rows in one page of observe().

std::string no_write_for(const Effect& effect) {
  return "the adapter definition has no [[settings.write]] table that says where to write "
         "operations of type '" +
         effect.type + "'";
}

class OdbcAdapter final : public integration::ExtendedAdapter {
 public:
  OdbcAdapter(const integration::AdapterContext& context, OdbcSettings settings)
      : name_{context.name},
        call_timeout_{context.call_timeout},
        settings_{std::move(settings)},
        connection_{settings_.connection},
        poller_{name_, settings_.polls, connection_} {}

  // A marker table records the key of each performed operation under a unique index, which rejects
  // a repeated key. Writes are idempotent only if they all use such a table. Otherwise, the hub
  // must wait until an earlier call can no longer commit before it retries.
  integration::AdapterTraits traits() const override {
    const auto has_marker = [](const Write& write) { return !write.marker_table.empty(); };
    return {.has_source = !settings_.polls.empty(),
            .has_effects = !settings_.writes.empty(),
            .idempotent = std::all_of(settings_.writes.begin(), settings_.writes.end(), has_marker),
            .several_calls = true};
  }

  Result<Page> fetch(const std::string& position, std::size_t messages_max) override {
    if (settings_.polls.empty()) return Adapter::fetch(position, messages_max);
    return poller_.fetch(position, messages_max);
  }
  Result<std::vector<json::Value>> decode(const integration::RawMessage& message) override {
    // The body of such a message is the reason why its row could not be read.
    if (message.content_type == integration::unreadable_content)
      return fail(Errc::invalid_argument, message.body);
    return sql::decode_row(message);
  }
  Result<void> acknowledge(const std::string& position) override {
    return poller_.acknowledge(position);
  }
  void keep_truncated(const integration::TruncatedMessages& messages) override {
    poller_.keep_truncated(messages);
  }
  void take_rejections(const integration::FindRejection& find) override {
    poller_.take_rejections(find);
  }
  std::string unreadable() const override { return poller_.unreadable(); }
  Result<Page> backfill(const integration::Range& range, const std::string& position,
                        std::size_t messages_max) override {
    return poller_.backfill(range, position, messages_max);
  }
  Result<std::vector<integration::RawMessage>> read_items(
      const std::string& type, const std::set<std::string>& ids) override {
    return poller_.read_items(type, ids);
  }
  Result<std::set<std::string>> deleted_among(const std::string& type,
                                              std::set<std::string> ids) override {
    const Poll* poll = table_of(settings_.polls, type);
    if (poll == nullptr) return std::set<std::string>{};
    TRY_ASSIGN(const PolledTable table, PolledTable::open(connection_, *poll));
    return table.without_rows(std::move(ids));
  }

  integration::EffectResult apply(const Effect& effect) override {
    const Write* write = table_of(settings_.writes, effect.type);
    if (write == nullptr)
      return integration::EffectResult::failed(integration::Verdict::refused, no_write_for(effect));
    const auto complete = with_columns_of(*write, effect.document);
    if (!complete) return sql::unwritable(complete.error());
    return Writer{settings_.marker_name, *complete, effect, connection_}.apply(
        sys::monotonic_now() + call_timeout_);
  }
  Result<std::optional<json::Value>> lookup(const Effect& effect) override {
    const Write* write = table_of(settings_.writes, effect.type);
    if (write == nullptr) return fail(Errc::invalid_argument, no_write_for(effect));
    // A document without rows may still have a key that an earlier call has written.
    const Write complete = with_columns_of(*write, effect.document).value_or(*write);
    auto found = Writer{settings_.marker_name, complete, effect, connection_}.lookup();
    // The hub then retries, and apply() holds the operation.
    if (!found && found.error().code == sql::lacks_zone) return std::optional<json::Value>{};
    return found;
  }
  Result<bool> has_key(const Effect& effect) override {
    const Write* write = table_of(settings_.writes, effect.type);
    if (write == nullptr) return false;
    // Only the key matters here. The other columns are dropped, because the document may belong to
    // another type of operation, and converting it for these columns could fail.
    Write key_only = *write;
    key_only.columns.clear();
    return Writer{settings_.marker_name, key_only, effect, connection_}.has_key();
  }
  // On Oracle, the user may lack the privilege to take the lock.
  bool locks_keys() const override {
    return connection_.dialect() != nullptr && connection_.dialect()->name != "oracle";
  }
  Result<void> probe() override {
    TRY_ASSIGN(const Dialect* dialect, connection_.open());
    TRY(connection_.run({std::string{dialect->probe}}));
    return {};
  }
  Result<void> test_access() override {
    return settings_.tests_login ? probe() : connection_.test_without_login();
  }

  Result<std::vector<integration::SetupCheck>> check_source() override {
    return std::vector<integration::SetupCheck>{};
  }
  Result<std::vector<integration::SetupCheck>> check_destinations() override;
  Result<ObservedPage> observe(const std::string& kind, const std::string& after) override;

 private:
  Result<Page> query_page(const std::string& kind, const std::string& after);

  const std::string name_;
  const Millis call_timeout_;
  const OdbcSettings settings_;
  Connection connection_;
  Poller poller_;
};

Result<std::vector<integration::SetupCheck>> OdbcAdapter::check_destinations() {
  std::vector<integration::SetupCheck> checks;
  for (const Write& write : settings_.writes) {
    TRY(connection_.open());
    const auto checked = Writer{settings_.marker_name, write, {}, connection_}.check_tables();
    // A wrong table or a missing privilege is a finding of the check. Any other error means that
    // the check could not run.
    if (!checked && checked.error().code != Errc::invalid_argument &&
        checked.error().code != Errc::unauthorized)
      return Failure{checked.error()};
    checks.push_back({"tables for " + write.type, checked ? "" : checked.error().message});
  }
  return checks;
}

// Reads one page of the configured query for `kind` in [settings.observe]. The query is read like a
// table whose key is its column "id".
Result<Page> OdbcAdapter::query_page(const std::string& kind, const std::string& after) {
  const auto query = std::ranges::find(settings_.observe, kind, &Sources::value_type::first);
  if (query == settings_.observe.end())
    return fail(Errc::invalid_argument,
                "the kind '" + kind +
                    "' is neither the type of a [[settings.poll]] table nor a query in "
                    "[settings.observe]");
  Poll poll;
  poll.type = kind;
  // The newline ends a "--" comment on the query's last line.
  poll.table = "(" + query->second + "\n)";
  poll.key = {"id"};
  const std::vector<Poll> polls{poll};
  return Poller{name_, polls, connection_}.backfill({kind, "", ""}, after, observed_rows_max);
}

Result<ObservedPage> OdbcAdapter::observe(const std::string& kind, const std::string& after) {
  TRY_ASSIGN(const Page rows, table_of(settings_.polls, kind) != nullptr
                                  ? poller_.backfill({kind, "", ""}, after, observed_rows_max)
                                  : query_page(kind, after));
  ObservedPage page{{}, rows.more ? rows.position : ""};
  for (const integration::RawMessage& message : rows.messages) {
    TRY_ASSIGN(std::vector<json::Value> documents, decode(message));
    page.items.push_back({message.id, std::move(documents.front())});
  }
  return page;
}

}  // namespace
}  // namespace odbc

Result<std::unique_ptr<integration::Adapter>> make_odbc_adapter(
    const integration::AdapterContext& context) {
  TRY_ASSIGN(odbc::OdbcSettings settings, odbc::read_settings(context));
  return std::unique_ptr<integration::Adapter>{
      std::make_unique<odbc::OdbcAdapter>(context, std::move(settings))};
}

}  // namespace mainstay::adapters
