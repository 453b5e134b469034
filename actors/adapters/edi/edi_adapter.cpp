// Inbound, split() turns each transaction of a file into a message, and decode() converts a message
// to JSON. The functions with "answer" in their names write acknowledgements: a 997 for X12, and a
// CONTRL for EDIFACT.
//
// Outbound, apply() writes one file for each outbound operation (an Effect). If a file with the
// operation's name already exists, the operation counts as done.
//
// The namespace `edi` parses and writes the EDI syntax. These classes handle the files:
//
//   GuardedFolder  accesses the local or SFTP directory, and fails if a share is not mounted
//   FolderSource   finds the complete inbound files, and archives them after the commit
//   FolderSink     writes an outbound file, or finds it if it was written earlier
//   FolderFiles    tells the hub about unread, uncollected and archived files
#include "actors/adapters/edi/edi_adapter.hpp"

#include <algorithm>
#include <chrono>
#include <format>
#include <iterator>

#include <fmt/format.h>

#include "actors/adapters/edi/edi_settings.hpp"
#include "actors/adapters/edi/rejections.hpp"
#include "actors/adapters/folder/folder_settings.hpp"
#include "actors/adapters/folder/names.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/log.hpp"
#include "runtime/integration/edi/acknowledgement.hpp"
#include "runtime/integration/edi/charset.hpp"
#include "runtime/integration/edi/destinations.hpp"
#include "runtime/integration/edi/levels.hpp"
#include "runtime/integration/edi/report.hpp"

namespace mainstay::adapters {

namespace {

using edi::Group;
using edi::Guide;
using edi::Interchange;
using edi::Standard;
using edi::Transaction;
using integration::Effect;
using integration::EffectResult;
using integration::RawMessage;
using integration::Verdict;
using json::Type;
using json::Value;

// A long report is split into messages of at most this many items, because each item may become a
// record.
constexpr std::size_t items_max = 200;

// Derives a nine-digit control number from a hash, so collisions are rare. It is used if no counter
// is available, and for documents that may have been sent before the counter existed.
std::string hashed_control(std::string_view text) {
  return fmt::format("{:09}", xxh3_128(text)[0] % control_max + 1);
}

// Returns the name of the counter for control numbers. All interchanges from one sender to one
// receiver share a counter, even across adapters.
std::string series_of(const edi::Envelope& envelope) {
  const auto name = [](const edi::Party& party) { return party.qualifier + ":" + party.id; };
  return (envelope.standard == Standard::x12 ? "x12 " : "edifact ") + name(envelope.sender) + " " +
         name(envelope.receiver);
}

// Returns the message ID "<sender>/<interchange>/<group>/<transaction>". The last three parts are
// control numbers, and the group is omitted if it has none.
std::string id_of(const Interchange& interchange, const Group& group,
                  const Transaction& transaction) {
  std::string id = interchange.sender.id + "/" + interchange.control;
  if (!group.control.empty()) id += "/" + group.control;
  return id + "/" + transaction.control;
}

// Returns the number of the first item in one part of a split report. For example, the ID
// "…/0001#201" gives 201. Returns 0 if the report was not split.
std::size_t first_item_of(const std::string& id) {
  const std::size_t mark = id.rfind('#');
  const std::string number = mark == std::string::npos ? "" : id.substr(mark + 1);
  return is_whole_number(number) && number.size() <= 9 ? std::stoul(number) : 0;
}

void set_text(Value& object, std::string name, const std::string& value) {
  if (!value.empty()) object.set(std::move(name), Value::string(value));
}

Value envelope_of(const Interchange& interchange, const Group& group,
                  const Transaction& transaction) {
  const bool x12 = interchange.standard == Standard::x12;
  Value value = Value::object();
  set_text(value, "standard", x12 ? "x12" : "edifact");
  set_text(value, "set", transaction.set);
  set_text(value, "version", x12 ? group.version : transaction.version);
  set_text(value, "sender_qualifier", interchange.sender.qualifier);
  set_text(value, "sender", interchange.sender.id);
  set_text(value, "receiver_qualifier", interchange.receiver.qualifier);
  set_text(value, "receiver", interchange.receiver.id);
  set_text(value, "date", interchange.date);
  set_text(value, "time", interchange.time);
  set_text(value, "interchange", interchange.control);
  set_text(value, "group", group.control);
  set_text(value, "group_id", group.id);
  set_text(value, "transaction", transaction.control);
  value.set("test", Value::boolean(interchange.test));
  return value;
}

// Adds the control numbers to the operation's receipt (the stored proof of delivery), because the
// partner's acknowledgement refers to them. They are read from the file, so they are correct even
// if an earlier attempt wrote it.
void add_controls(const EdiOut& out, std::string_view file, const std::string& encoding,
                  Value& receipt) {
  receipt.set("set", Value::string(out.set));
  const auto text = edi::text_of(file, encoding);
  const auto sent = text ? edi::read_interchanges(*text) : Failure{text.error()};
  if (!sent) return;
  receipt.set("interchange", Value::string(sent->front().control));
  if (!sent->front().groups.empty()) set_text(receipt, "group", sent->front().groups[0].control);
}

// The tag and the elements of each segment in an interchange's transactions, without the envelopes.
using TransactionContent = std::vector<std::pair<std::string, std::vector<edi::Element>>>;
// Parses the file and returns the segments of all transactions in its first interchange.
Result<TransactionContent> transaction_content(std::string_view file, const std::string& encoding) {
  TRY_ASSIGN(const std::string text, edi::text_of(file, encoding));
  TRY_ASSIGN(const std::vector<Interchange> interchanges, edi::read_interchanges(text));
  TransactionContent content;
  for (const Group& group : interchanges.front().groups)
    for (const Transaction& transaction : group.transactions)
      for (const edi::Segment& segment : transaction.segments)
        content.emplace_back(segment.tag, segment.elements);
  return content;
}

// Compares the transactions of two files. Returns false if either file cannot be parsed.
bool transactions_differ(std::string_view a, std::string_view b, const std::string& encoding) {
  const auto first = transaction_content(a, encoding), second = transaction_content(b, encoding);
  return first && second && *first != *second;
}

// Appends one message for the transaction, or several if it is a long report that must be split.
void add_messages(const std::vector<Guide>& guides, std::string_view text,
                  const Interchange& interchange, const Group& group,
                  const Transaction& transaction, std::vector<RawMessage>& messages) {
  const bool x12 = interchange.standard == Standard::x12;
  RawMessage message;
  message.type = transaction.set;
  message.content_type = x12 ? "application/EDI-X12" : "application/EDIFACT";
  const Guide* guide = edi::find_guide(guides, interchange.standard, transaction.set);
  if (guide != nullptr) {
    const auto document = edi::read_document(*guide, transaction.segments);
    const Value* number = document ? json::find(*document, guide->number) : nullptr;
    if (number != nullptr && number->is(Type::string)) message.subject = number->text();
  }
  const std::string id = id_of(interchange, group, transaction);
  const auto add = [&](std::string name, std::string_view content) {
    message.id = std::move(name);
    message.version = content_hash(content);
    // The body repeats the original envelope, so that decode() can parse it on its own.
    message.body = edi::alone(text, interchange, group, content);
    messages.push_back(message);
  };
  const std::vector<edi::Part> parts =
      guide == nullptr
          ? std::vector<edi::Part>{}
          : edi::parts_of(*guide, text, interchange.delimiters, transaction, items_max);
  for (const edi::Part& part : parts) add(id + "#" + std::to_string(part.first), part.text);
  if (parts.empty()) add(id, text.substr(transaction.begin, transaction.end - transaction.begin));
}

FolderLayout layout_of(const EdiAdapterOptions& options) {
  FolderLayout layout{options.source, options.has_source, {}, {options.acknowledgements.directory}};
  for (const EdiOut& out : options.out) layout.sinks.push_back(out.sink);
  return layout;
}

}  // namespace

EdiAdapter::EdiAdapter(std::unique_ptr<Folder> folder, const sys::Clock& clock,
                       EdiAdapterOptions options)
    : FolderAdapter(
          std::move(folder), clock, layout_of(options),
          // The four callbacks select the files to read, split a file into messages, and
          // acknowledge a file before it is archived or replayed.
          [this](std::string_view name) -> std::optional<std::string> {
            if (!matches(options_.pattern, name)) return std::nullopt;
            return "";
          },
          [this](const std::string&, const std::string& content, const std::string&) {
            return split(content);
          },
          [this](const std::string&, const std::string& content) { return answer_file(content); },
          [this](const RawMessage& message) { return answer_replay(message); }),
      clock_{clock},
      options_{std::move(options)} {}

// Starts the counter for control numbers right away. An operation that was attempted before the
// counter existed keeps a number derived from a hash. Starting early ensures that all later
// operations get their numbers from the counter, even if their first attempt fails.
void EdiAdapter::take_numbers(integration::Numbers& numbers) {
  numbers_ = &numbers;
  FolderAdapter::take_numbers(numbers);
  if (options_.envelope.receiver.id.empty()) return;
  if (const auto begun = numbers.begin(series_of(options_.envelope)); !begun)
    log_warn("adapter", "cannot initialize the counter for EDI control numbers yet: {}",
             begun.error().message);
}

Result<std::vector<RawMessage>> EdiAdapter::split(const std::string& file) {
  TRY_ASSIGN(const std::string text, edi::text_of(file, options_.encoding));
  TRY_ASSIGN(const std::vector<Interchange> interchanges, edi::read_interchanges(text));
  std::vector<RawMessage> messages;
  for (const Interchange& interchange : interchanges) {
    const std::string& us = options_.envelope.sender.id;
    if (!us.empty() && interchange.receiver.id != us)
      return fail(Errc::invalid_argument, "the interchange " + interchange.control +
                                              " is addressed to '" + interchange.receiver.id +
                                              "', but own_id is '" + us + "'");
    // `answers` are the partner's TA1 acknowledgements of our interchanges. "A" means accepted.
    for (const edi::InterchangeAnswer& answer : interchange.answers)
      if (answer.code != "A") messages.push_back(rejection(interchange, answer));
    for (const Group& group : interchange.groups)
      for (const Transaction& transaction : group.transactions)
        add_messages(options_.guides, text, interchange, group, transaction, messages);
  }
  // Rejections in a 997, 999 or CONTRL are appended last. A saved read position counts the messages
  // within a file, and earlier releases did not create these messages. Appending them keeps such a
  // position valid.
  for (const Interchange& interchange : interchanges) {
    if (interchange.test && !options_.read_tests) continue;
    std::ranges::move(functional_rejections(interchange), std::back_inserter(messages));
  }
  return messages;
}

bool EdiAdapter::is_from_partner(const Interchange& interchange) const {
  return options_.partner_ids.empty() ||
         std::ranges::contains(options_.partner_ids, interchange.sender.id);
}

Result<std::vector<Value>> EdiAdapter::decode(const RawMessage& message) {
  // A message with this content type stands for an unreadable file or for a rejection by the
  // partner. It must become a dead letter, and the first line of its body is the reason.
  if (message.content_type == unreadable_content)
    return fail(Errc::invalid_argument, message.body.substr(0, message.body.find('\n')));
  TRY_ASSIGN(const std::vector<Interchange> interchanges, edi::read_interchanges(message.body));
  if (interchanges.size() != 1 || interchanges[0].groups.size() != 1 ||
      interchanges[0].groups[0].transactions.size() != 1)
    return fail(Errc::invalid_argument, "expected exactly one EDI transaction in the message");
  const Interchange& interchange = interchanges[0];
  const Group& group = interchange.groups[0];
  const Transaction& transaction = group.transactions[0];
  if (!is_from_partner(interchange))
    return fail(Errc::invalid_argument,
                fmt::format("the sender '{}' is not listed in partner_id. If it is this partner, "
                            "add it to that setting, and replay the dead letter",
                            interchange.sender.id));
  if (!transaction.fault.message.empty())
    return fail(Errc::invalid_argument, transaction.fault.message);
  if (interchange.test && !options_.read_tests)
    return fail(Errc::invalid_argument,
                "the interchange " + interchange.control +
                    " is marked as test data. To accept test interchanges, set tests = \"read\"");
  const Guide* guide = edi::find_guide(options_.guides, interchange.standard, transaction.set);
  if (guide == nullptr)
    return fail(Errc::invalid_argument, "there is no EDI guide for the transaction set " +
                                            transaction.set +
                                            ". Add a guide with the setting 'guides'");
  TRY_ASSIGN(Value read,
             edi::read_document(*guide, transaction.segments, interchange.delimiters.decimal));
  edi::add_parent_levels(*guide, read);
  edi::add_destinations(read);
  if (const std::size_t first = first_item_of(message.id); first != 0)
    edi::number_items(*guide, read, first);
  Value document = Value::object();
  document.set("envelope", envelope_of(interchange, group, transaction));
  for (const auto& [name, value] : read.members()) document.set(name, value);
  std::vector<Value> documents;
  documents.push_back(std::move(document));
  return documents;
}

Result<void> EdiAdapter::answer_file(const std::string& file) {
  if (!options_.acknowledge) return {};
  TRY_ASSIGN(const std::string text, edi::text_of(file, options_.encoding));
  return answer(text, content_hash(text).substr(0, 16));
}

// Acknowledges a dead letter that an operator replays, because our earlier acknowledgement told the
// partner that the transaction was rejected. Like any acknowledgement, it only confirms that the
// transaction is stored and well-formed. It does not depend on the result of the mapping.
Result<void> EdiAdapter::answer_replay(const RawMessage& message) {
  if (!options_.acknowledge || !decode(message)) return {};
  return answer(message.body, "replay-" + content_hash(message.id + message.version).substr(0, 16));
}

// Writes the acknowledgements for EDI text whose messages have been committed. `occasion`
// identifies the inbound file or the replay, and becomes part of the file names. A repeated call
// therefore finds the same files and writes nothing.
//
// A group without a control number is not acknowledged, because the partner could not match the
// acknowledgement to it. Neither is an interchange from another sender than the partner.
Result<void> EdiAdapter::answer(const std::string& text, const std::string& occasion) {
  TRY_ASSIGN(const std::vector<Interchange> interchanges, edi::read_interchanges(text));
  for (const Interchange& interchange : interchanges) {
    if (!is_from_partner(interchange)) continue;
    edi::Envelope envelope = envelope_now();
    envelope.standard = interchange.standard;
    envelope.delimiters = interchange.delimiters;
    envelope.sender = interchange.receiver;
    envelope.receiver = interchange.sender;
    envelope.test = interchange.test;
    envelope.wants_acknowledgement = false;
    const std::string about = interchange.sender.id + "/" + interchange.control + "/";
    if (interchange.standard == Standard::edifact) {
      if (!edi::wants_report(interchange, options_.always_contrl)) continue;
      envelope.charset = interchange.charset;
      envelope.version = "D:3:UN";
      TRY(put_answer(about + occasion, std::move(envelope), "CONTRL",
                     edi::report_of(interchange, options_.guides)));
      continue;
    }
    for (const Group& group : interchange.groups) {
      if (group.id == "FA") continue;  // Acknowledgements (group FA) are not acknowledged.
      envelope.group_sender = group.receiver;
      envelope.group_receiver = group.sender;
      envelope.version = group.version;
      TRY(put_answer(fmt::format("{}{}/{}", about, group.control, occasion), envelope, "997",
                     edi::acknowledgement_of(group, options_.guides)));
    }
  }
  return {};
}

// Writes one acknowledgement file, unless an equal one exists. `about` identifies the acknowledged
// interchange or group, and `set` is "997" or "CONTRL". An acknowledgement that cannot be built is
// logged and skipped.
Result<void> EdiAdapter::put_answer(const std::string& about, edi::Envelope envelope,
                                    std::string_view set, const Value& document) {
  const FolderSink& sink = options_.acknowledgements;
  const std::string name = std::string{set} + "_" + file_name_part(about) + ".edi";
  TRY_ASSIGN(const auto there, sink.find(*folder_, name));
  const Guide* guide = edi::find_guide(options_.guides, envelope.standard, set);
  const auto segments = edi::write_document(*guide, document);
  if (!segments) {
    log_warn("adapter", "cannot create the {} acknowledgement for {}: {}", set, about,
             segments.error().message);
    return {};
  }
  if (there) {
    // An acknowledgement with this name exists. If the inbound file was delivered again after the
    // guides have changed, the result may differ. It is then written under another name. The
    // comparison uses a dummy control number.
    envelope.control = "1";
    const auto sent = folder_->read(text_of(*there, "file"), options_.source.file_bytes_max);
    const auto trial = edi::write_interchange(envelope, guide->set, guide->group, *segments);
    const auto next = trial ? edi::bytes_of(*trial, options_.encoding) : trial;
    if (!sent || !next || !transactions_differ(*sent, *next, options_.encoding)) return {};
    return put_answer(about + "/2", std::move(envelope), set, document);
  }
  TRY_ASSIGN(envelope.control, count(envelope, std::string{set} + "/" + about));
  const auto text = edi::write_interchange(envelope, guide->set, guide->group, *segments);
  const auto bytes = text ? edi::bytes_of(*text, options_.encoding) : text;
  if (!bytes) {
    log_warn("adapter", "cannot create the {} acknowledgement for {}: {}", set, about,
             bytes.error().message);
    return {};
  }
  TRY(folder_->make_directory(sink.directory));
  const EffectResult put = sink.put(*folder_, name, *bytes);
  if (put.verdict != Verdict::done) return fail(Errc::unavailable, put.detail);
  return {};
}

edi::Envelope EdiAdapter::envelope_now() const {
  edi::Envelope envelope = options_.envelope;
  const auto now = std::chrono::floor<std::chrono::minutes>(clock_.wall());
  envelope.date = std::format("{:%Y%m%d}", now);
  envelope.time = std::format("{:%H%M}", now);
  return envelope;
}

// Returns the control number for the document `name`. The first call takes the next number from
// this partner's counter, and later calls return the same number. Without a counter, or for a
// document that predates it, the number is derived from a hash of the name.
Result<std::string> EdiAdapter::count(const edi::Envelope& envelope, const std::string& name) {
  if (numbers_ == nullptr) return hashed_control(name);
  TRY_ASSIGN(const auto number, numbers_->number_of(series_of(envelope), name));
  if (!number) return hashed_control(name);
  // The counter starts at 1, which maps to `first_control`. After `control_max`, numbers wrap to 1.
  return fmt::format("{:09}", (*number + options_.first_control - 2) % control_max + 1);
}

Result<std::string> EdiAdapter::control_number(const EdiOut& out, const Effect& effect,
                                               const edi::Envelope& envelope) {
  if (out.control.empty()) return count(envelope, effect.key);
  const Value* found = json::find(effect.document, out.control);
  const bool text = found != nullptr && (found->is(Type::string) || found->is(Type::number));
  if (!text || !is_whole_number(found->text()) || found->text().size() > 9)
    return fail(Errc::invalid_argument,
                "the field " + out.control +
                    " of the document must contain a control number of at most nine digits");
  return found->text();
}

EffectResult EdiAdapter::apply(const Effect& effect) {
  const EdiOut* out = table_of(options_.out, effect.type);
  if (out == nullptr)
    return EffectResult::failed(
        Verdict::refused,
        "the adapter definition has no [[settings.out]] table for the type '" + effect.type + "'");
  const auto failed = [](const Error& error) {
    const bool refused = error.code == Errc::invalid_argument;
    return EffectResult::failed(refused ? Verdict::refused : Verdict::transient, error.message);
  };
  auto before = lookup(effect);
  if (!before) return failed(before.error());
  if (*before) {
    const EffectResult done = EffectResult::done(**before);
    // An earlier attempt has written the file, so the operation is done. If the file holds a
    // different document, known_otherwise() marks the result accordingly for the hub.
    return has_other_content(*out, effect, text_of(**before, "file")) ? known_otherwise(done)
                                                                      : done;
  }
  const auto bytes = interchange_of(*out, effect);
  if (!bytes) return failed(bytes.error());
  const auto name = fill_template(out->name, effect);
  if (!name) return failed(name.error());
  if (const auto made = folder_->make_directory(out->sink.directory); !made)
    return EffectResult::failed(Verdict::transient, made.error().message);
  EffectResult result = out->sink.put(*folder_, *name, *bytes);
  if (result.verdict == Verdict::done)
    add_controls(*out, *bytes, options_.encoding, result.receipt);
  return result;
}

// Returns true if the existing file at `path` differs from the file that the operation would
// produce, or if the operation cannot be converted to EDI. Envelopes differ in their times and
// control numbers, so only the transactions are compared.
bool EdiAdapter::has_other_content(const EdiOut& out, const Effect& effect,
                                   const std::string& path) {
  const auto there = folder_->read(path, options_.source.file_bytes_max);
  const auto wanted = interchange_of(out, effect, true);
  if (!there || !wanted) return !wanted;
  return transactions_differ(*there, *wanted, options_.encoding);
}

// Builds the file content for an outbound operation. The content is first built with the dummy
// control number 1, so that an invalid document does not use up a real number. With `is_trial`, the
// function returns that first result.
Result<std::string> EdiAdapter::interchange_of(const EdiOut& out, const Effect& effect,
                                               bool is_trial) {
  edi::Envelope envelope = envelope_now();
  const Guide* guide = edi::find_guide(options_.guides, envelope.standard, out.set);
  Value document = effect.document;
  if (!out.control.empty() && document.is(Type::object) &&
      std::count(out.control.begin(), out.control.end(), '/') == 1)
    // The control number belongs in the envelope, not in the transaction set.
    document.erase(out.control.substr(1));
  TRY(edi::number_levels(*guide, document));
  TRY_ASSIGN(const auto segments, edi::write_document(*guide, document));
  const auto write = [&]() -> Result<std::string> {
    TRY_ASSIGN(const std::string text,
               edi::write_interchange(envelope, guide->set, guide->group, segments));
    return edi::bytes_of(text, options_.encoding);
  };
  envelope.control = "1";
  if (is_trial) return write();
  TRY(write());
  TRY_ASSIGN(envelope.control, control_number(out, effect, envelope));
  return write();
}

Result<std::optional<Value>> EdiAdapter::lookup(const Effect& effect) {
  const EdiOut* out = table_of(options_.out, effect.type);
  const auto name = out == nullptr ? Result<std::string>{fail(Errc::not_found, "")}
                                   : fill_template(out->name, effect);
  // An operation without a valid file name has no file. apply() rejects it.
  if (!name) return std::optional<Value>{};
  TRY_ASSIGN(std::optional<Value> receipt, out->sink.find(*folder_, *name));
  if (!receipt) return receipt;
  const auto file = folder_->read(text_of(*receipt, "file"), options_.source.file_bytes_max);
  if (file) add_controls(*out, *file, options_.encoding, *receipt);
  return receipt;
}

Result<std::unique_ptr<integration::Adapter>> make_edi_adapter(
    const integration::AdapterContext& context) {
  Settings settings{context.settings};
  std::unique_ptr<Folder> folder = take_folder(settings, context);
  TRY_ASSIGN(EdiAdapterOptions options, take_edi_options(settings, context.directory));
  return std::unique_ptr<integration::Adapter>{
      std::make_unique<EdiAdapter>(std::move(folder), sys::system_clock(), std::move(options))};
}

}  // namespace mainstay::adapters
