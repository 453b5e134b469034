// The test uses the adapter's real code. read_in_folder() and read_as_message() (file_trial.hpp)
// decode a file into TriedMessage values, each with its documents or an error. try_mapping()
// applies a mapping to one document, and describes the records and outbound operations that it
// would produce. api::SampleFile is the request, with the file and the name of the adapter.
#include "runtime/daemon/sample_tester.hpp"

#include <string>
#include <utility>
#include <vector>

#include "runtime/base/exceptions.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/daemon/file_trial.hpp"
#include "runtime/daemon/mapping_trial.hpp"
#include "runtime/integration/hub/outbound/export_plan.hpp"
#include "runtime/integration/hub/outbound/instructed.hpp"
#include "runtime/integration/hub/status/secrets.hpp"
#include "runtime/integration/text/decoder.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::daemon {

namespace {

using integration::Mapping;
using json::Value;

// Runs one test. It decodes the sample file into messages, applies the adapter's mapping to each,
// and reports the outcomes. The file is one of three things:
//
//   read_inbound()   messages from the external system
//   read_observed()  the external system's data for a reconciliation
//   read_record()    a record that the adapter would export
class SampleRun {
 public:
  explicit SampleRun(const api::SampleFile& sample)
      : sample_{sample},
        adapter_{*find_definition(*sample.definitions, sample.adapter), sample.definitions->kinds} {
  }

  Result<Value> run() && {
    TRY(!sample_.exported.empty()    ? read_record()
        : !sample_.reconcile.empty() ? read_observed()
                                     : read_inbound());
    json::Array messages = std::move(failed_.shown);
    for (Value& message : passed_.shown) messages.push_back(std::move(message));
    return Value::object({{"ignored", Value::boolean(!is_read_)},
                          {"complete", Value::boolean(is_complete_)},
                          {"tested", Value::number(failed_.count + passed_.count)},
                          {"failed", Value::number(failed_.count)},
                          {"messages", Value::array(std::move(messages))}});
  }

 private:
  static constexpr std::size_t tested_max = 10'000, shown_max = 20, shown_bytes_max = limits::mib;
  static constexpr Millis duration_max{30'000};

  // Counts messages, and keeps the first few for the response.
  struct Tally {
    std::size_t count = 0, bytes = 0;
    json::Array shown;

    void add(Value message) {
      if (++count > shown_max || bytes > shown_bytes_max) return;
      bytes += json::to_text(message).size();
      shown.push_back(std::move(message));
    }
  };

  // Returns the error for a request that names something that the adapter's definition does not
  // have.
  Failure lacks(const std::string& what) const {
    return fail(Errc::invalid_argument, "adapter '" + sample_.adapter + "' has no " + what);
  }

  Result<void> read_inbound() {
    const auto& source = adapter_.definition.source;
    if (!source) return lacks(R"([source] table. Set "export" or "reconcile")");
    const auto take = [&](const TriedMessage& message) {
      const auto type = source->types.find(message.type);
      return add(message, type == source->types.end() ? nullptr : type->second.get());
    };
    if (reads_folder(adapter_.definition)) {
      if (!sample_.type.empty())
        return fail(Errc::invalid_argument,
                    R"(this adapter takes the message type from the file. Remove "type")");
      return read_folder("", take);
    }
    const std::string& type = sample_.type.empty() && source->types.size() == 1
                                  ? source->types.begin()->first
                                  : sample_.type;
    if (!source->types.contains(type))
      return lacks("message type '" + type + R"('. Set "type" to a name in source.types)");
    TRY_ASSIGN(const TriedMessage only,
               read_as_message(adapter_, type, sample_.name, sample_.content));
    take(only);
    return {};
  }

  Result<void> read_folder(const std::string& observed, const TakeMessage& take) {
    TRY_ASSIGN(is_read_, read_in_folder(adapter_, {.observed = observed}, sample_.name,
                                        sample_.content, take));
    return {};
  }

  Result<void> read_observed() {
    for (const auto& reconcile : adapter_.definition.reconciles) {
      if (reconcile.name != sample_.reconcile) continue;
      const auto take = [&](const TriedMessage& message) {
        return add(message, reconcile.mapping.get());
      };
      if (!reads_folder(adapter_.definition))
        take({sample_.name, "", reconcile.kind, as_json()});
      else if (const auto read = read_folder(reconcile.kind, take); !read)
        take({sample_.name, "", reconcile.kind, Failure{read.error()}});
      return {};
    }
    return lacks("reconciliation '" + sample_.reconcile + "'");
  }

  // Tests the adapter's export mappings on a sample record. The sample file holds the record's
  // value, and the file name without its extension is the record's key.
  Result<void> read_record() {
    integration::RecordVersion version{
        sample_.exported, sample_.name.substr(0, sample_.name.rfind('.')), {}};
    TriedMessage message{version.collection + "/" + version.key, "1", version.collection,
                         as_json()};
    // An export mapping expects the record's metadata in the field "_record". If the sample lacks
    // it, add the metadata of a first version that was written now.
    if (message.documents && message.documents->front().find("_record") == nullptr) {
      version.record.value = Bytes{json::to_text(message.documents->front())};
      version.record.version = 1;
      version.record.stamp.millis = sys::millis_of(sample_.now);
      message.documents->front() = integration::document_of(version);
    }
    for (const auto& exported : adapter_.definition.exports) {
      if (exported.collection != sample_.exported) continue;
      TriedMessage input = message;
      // An export with `takes_instruction` maps an instruction instead of the plain record. An
      // instruction is the record as prepared for one receiver, with an action and net quantities.
      // sample_instruction() returns null if there is nothing to send.
      if (exported.takes_instruction && input.documents) {
        Value& document = input.documents->front();
        document =
            integration::sample_instruction(exported.collection, document, *exported.mapping);
        if (document.is(json::Type::null)) input.documents->clear();
      }
      add(input, exported.mapping.get());
    }
    if (failed_.count + passed_.count == 0) return lacks("export of '" + sample_.exported + "'");
    return {};
  }

  Result<std::vector<Value>> as_json() const {
    TRY_ASSIGN(const auto decoded, text::to_utf8(sample_.content));
    TRY_ASSIGN(Value document, json::parse(decoded.text));
    return std::vector{std::move(document)};
  }

  // Maps the message, and adds the outcome to `failed_` or `passed_`. `mapping` is null if the
  // message type has none. Returns false when the test has reached its limit of messages or time.
  bool add(const TriedMessage& message, const Mapping* mapping) {
    is_complete_ = failed_.count + passed_.count < tested_max && sys::monotonic_now() < deadline_;
    if (!is_complete_) return false;
    Value shown = Value::object(
        {{"message", Value::string(message.id)}, {"type", Value::string(message.type)}});
    if (!message.documents || mapping == nullptr) {
      shown.set("unreadable",
                Value::string(message.documents ? "the adapter has no mapping for message type '" +
                                                      message.type + "'"
                                                : message.documents.error().message));
      failed_.add(std::move(shown));
      return true;
    }
    bool fails = false;
    json::Array documents;
    for (const Value& document : *message.documents) {
      Value outcome = try_mapping(
          *mapping, document,
          // The context holds the adapter, the message's ID and version, the time, and revision 1.
          {sample_.adapter, message.id, message.version, mainstay::time_text(sample_.now), "1"});
      fails = fails || is_rejected(outcome);
      for (const char* list : {"records", "effects"})
        if (Value* made = outcome.find(list)) *made = integration::without_secrets(*made);
      documents.push_back(Value::object({{"document", document}, {"outcome", std::move(outcome)}}));
    }
    shown.set("documents", Value::array(std::move(documents)));
    (fails ? failed_ : passed_).add(std::move(shown));
    return true;
  }

  const api::SampleFile& sample_;
  const OneAdapter adapter_;
  const MonotonicTime deadline_ = sys::monotonic_now() + duration_max;
  Tally failed_, passed_;
  // `is_read_` is false if the adapter ignored the file because of its name. `is_complete_` is
  // false if the test stopped at a limit.
  bool is_read_ = true, is_complete_ = true;
};

Failure node_is_stopping() {
  return fail(Errc::not_ready, "this node is stopping. Test the file on another node");
}

}  // namespace

void SampleTester::start(api::SampleFile sample, Done done) {
  const std::lock_guard guard{mutex_};
  if (is_stopped_) return done(node_is_stopping());
  if (done_) return done(fail(Errc::busy, "this node is testing another file. Try again shortly"));
  thread_ = std::jthread{[this, file = std::move(sample)] {
    auto result = catching([&file] { return SampleRun{file}.run(); },
                           [](const std::string& what) {
                             return fail(Errc::conflict, "the adapter threw an exception: " + what);
                           });
    const std::lock_guard finishing{mutex_};
    if (done_) std::exchange(done_, nullptr)(std::move(result));
  }};
  done_ = std::move(done);
}

void SampleTester::stop() {
  const std::lock_guard guard{mutex_};
  is_stopped_ = true;
  if (done_) std::exchange(done_, nullptr)(node_is_stopping());
}

}  // namespace mainstay::daemon
