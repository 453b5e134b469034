// The `edi` adapter reads and writes X12 and EDIFACT files in a directory, and sends functional
// acknowledgements. See docs/integration/adapters/edi.md.
//
// An EDI file holds interchanges (envelopes). An interchange holds groups, and a group holds
// transactions, such as purchase orders. Each of these has a control number. The counters for
// outbound control numbers are stored in the cluster, one per partner. A guide describes the
// segments of one type of transaction, and is used to convert it to and from JSON.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/adapters/folder/folder_adapter.hpp"
#include "runtime/integration/edi/envelope.hpp"
#include "runtime/integration/edi/guide.hpp"

namespace mainstay::adapters {

// The largest interchange control number.
inline constexpr std::uint64_t control_max = 999'999'999;

// One [[settings.out]] table, which describes how outbound operations of one type are written.
struct EdiOut {
  std::string type;
  // The transaction set or message type, such as "856".
  std::string set;
  std::string name;  // The template for the file name.
  // A JSON pointer to the control number in the document. If it is "", a counter supplies the
  // number.
  std::string control;
  FolderSink sink;
};

struct EdiAdapterOptions {
  FolderSourceOptions source;
  std::string pattern = "*";
  bool has_source = true;
  // The character set of files that have no byte-order mark and name none in their UNB segment.
  std::string encoding;
  bool read_tests = false;  // Accepts interchanges that are marked as test data.
  // Acknowledges inbound files, with a 997 for each X12 group and a CONTRL for EDIFACT.
  bool acknowledge = true;
  bool always_contrl = false;   // Sends a CONTRL even if the sender did not request one.
  FolderSink acknowledgements;  // The destination of the acknowledgements.
  edi::Envelope envelope;  // The envelope of outbound interchanges. Its sender is our own identity.
  // The IDs under which the partner sends. Without an envelope, the list is empty and any sender
  // is accepted.
  std::vector<std::string> partner_ids;
  std::uint64_t first_control = 1;
  std::vector<EdiOut> out;
  std::vector<edi::Guide> guides;
};

class EdiAdapter final : public FolderAdapter {
 public:
  // `clock` must outlive this.
  EdiAdapter(std::unique_ptr<Folder> folder, const sys::Clock& clock, EdiAdapterOptions options);

  void take_numbers(integration::Numbers& numbers) override;
  Result<std::vector<json::Value>> decode(const integration::RawMessage& message) override;
  integration::EffectResult apply(const integration::Effect& effect) override;
  Result<std::optional<json::Value>> lookup(const integration::Effect& effect) override;

 private:
  bool is_from_partner(const edi::Interchange& interchange) const;
  // Returns the messages for the content of one inbound file. These are its transactions and the
  // partner's rejections of our documents.
  Result<std::vector<integration::RawMessage>> split(const std::string& file);
  // These four functions write acknowledgements ("answers"). answer_file() acknowledges a file
  // before it is archived, and answer_replay() a dead letter that an operator replays. Both call
  // answer(), which calls put_answer() for each acknowledgement file.
  Result<void> answer(const std::string& text, const std::string& occasion);
  Result<void> answer_file(const std::string& file);
  Result<void> answer_replay(const integration::RawMessage& message);
  Result<void> put_answer(const std::string& about, edi::Envelope envelope, std::string_view set,
                          const json::Value& document);
  // Returns the configured envelope with the current date and time.
  edi::Envelope envelope_now() const;
  // Returns the control number of an outbound operation. It comes from the operation's document if
  // `out.control` is set, and otherwise from the partner's counter.
  Result<std::string> control_number(const EdiOut& out, const integration::Effect& effect,
                                     const edi::Envelope& envelope);
  // Builds the file content for an outbound operation. With `is_trial`, it uses a dummy control
  // number.
  Result<std::string> interchange_of(const EdiOut& out, const integration::Effect& effect,
                                     bool is_trial = false);
  // Returns true if the existing file at `path` does not hold the operation's document.
  bool has_other_content(const EdiOut& out, const integration::Effect& effect,
                         const std::string& path);
  // Returns the control number for the document `name`. Repeated calls return the same number.
  Result<std::string> count(const edi::Envelope& envelope, const std::string& name);

  const sys::Clock& clock_;
  const EdiAdapterOptions options_;
  // The cluster's counters, which supply the control numbers. If this pointer is null, a control
  // number is derived from a hash of the document's name.
  integration::Numbers* numbers_ = nullptr;
};

Result<std::unique_ptr<integration::Adapter>> make_edi_adapter(
    const integration::AdapterContext& context);
integration::Capabilities describe_edi_adapter(const json::Value& settings);

}  // namespace mainstay::adapters
