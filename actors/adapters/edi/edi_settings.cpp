#include "actors/adapters/edi/edi_settings.hpp"

#include <algorithm>
#include <filesystem>
#include <set>

#include "actors/adapters/folder/folder_settings.hpp"
#include "actors/adapters/folder/names.hpp"
#include "runtime/integration/edi/acknowledgement.hpp"
#include "runtime/integration/text/encoding.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::adapters {

namespace {

constexpr std::size_t guide_bytes_max = 1U << 20;

// Parses the setting `delimiters`, which has five characters. A space marks an unused delimiter,
// which is stored as '\0'.
void take_delimiters(Settings& settings, edi::Envelope& envelope) {
  envelope.delimiters = edi::usual_delimiters(envelope.standard);
  const std::string text = settings.text("delimiters", "");
  if (text.empty()) return;
  const auto one = [](char c) { return c == ' ' ? '\0' : c; };
  if (text.size() != 5 || text[0] == ' ' || text[1] == ' ' || text[4] == ' ')
    return settings.wrong(
        "delimiters",
        "expected five characters, such as \"*>^ ~\". They are the element separator, component "
        "separator, repetition separator, release character and segment terminator. Use a space "
        "for an unused repetition separator or release character");
  envelope.delimiters = {text[0], text[1], one(text[2]), one(text[3]), text[4]};
}

// `partner_id` is one ID or a list. The first ID is the address of outbound interchanges.
std::vector<std::string> take_partner_ids(Settings& settings) {
  const json::Value* value = settings.value("partner_id");
  if (value == nullptr || !value->is(json::Type::array))
    return {settings.required_text("partner_id")};
  std::vector<std::string> ids = settings.texts("partner_id");
  if (!ids.empty() && !std::ranges::contains(ids, "")) return ids;
  settings.wrong("partner_id", "expected an ID or a list of IDs");
  return {""};
}

edi::Envelope take_envelope(Settings settings, EdiAdapterOptions& options) {
  edi::Envelope envelope;
  options.first_control = settings.integer("first_control", 1, 1, control_max);
  const bool x12 = settings.choice("standard", "x12", {"x12", "edifact"}) == "x12";
  envelope.standard = x12 ? edi::Standard::x12 : edi::Standard::edifact;
  envelope.sender = {settings.text("own_qualifier", x12 ? "ZZ" : ""),
                     settings.required_text("own_id")};
  options.partner_ids = take_partner_ids(settings);
  envelope.receiver = {settings.text("partner_qualifier", x12 ? "ZZ" : ""),
                       options.partner_ids.front()};
  if (x12 && (envelope.sender.id.size() > 15 || envelope.receiver.id.size() > 15))
    settings.wrong("own_id",
                   "for X12, 'own_id' and 'partner_id' must have at most 15 characters each");
  if (x12 && (envelope.sender.qualifier.size() != 2 || envelope.receiver.qualifier.size() != 2))
    settings.wrong(
        "own_qualifier",
        "for X12, 'own_qualifier' and 'partner_qualifier' must have exactly two characters each");
  envelope.group_sender = settings.text("own_group_id", "");
  envelope.group_receiver = settings.text("partner_group_id", "");
  envelope.version = settings.text("version", x12 ? "004010" : "D:96A:UN");
  envelope.charset = settings.text("charset", "UNOC");
  envelope.test = settings.boolean("test", false);
  envelope.wants_acknowledgement = settings.boolean("wants_acknowledgement", false);
  envelope.line_breaks = settings.boolean("line_breaks", true);
  take_delimiters(settings, envelope);
  return envelope;
}

// Reads one [[settings.out]] table. `usual` holds the defaults for how the partner collects files.
EdiOut take_out(Settings settings, const FolderSink& usual, const EdiAdapterOptions& options) {
  EdiOut out;
  out.type = settings.required_text("type");
  out.set = settings.required_text("set");
  out.name = settings.text("name", "{key}.edi");
  out.control = settings.text("control", "");
  out.sink = take_collection(settings, usual);
  out.sink.directory = settings.text("directory", "out");
  if (const auto checked = check_template(out.name); !checked)
    settings.wrong("name", checked.error().message);
  if (!json::check_pointer(out.control))
    settings.wrong("control", "expected a JSON pointer, such as /control");
  if (options.envelope.sender.id.empty())
    settings.wrong("set",
                   "requires a [settings.envelope] table that names the sender and the receiver");
  std::string sets;
  for (const edi::Guide& guide : options.guides)
    if (guide.standard == options.envelope.standard) sets += " " + guide.set;
  if (edi::find_guide(options.guides, options.envelope.standard, out.set) == nullptr)
    settings.wrong("set", "there is no EDI guide for this transaction set. Expected one of" + sets);
  return out;
}

}  // namespace

Result<EdiAdapterOptions> take_edi_options(Settings& settings, const std::string& directory) {
  EdiAdapterOptions options;
  options.source = take_source(settings);
  options.pattern = settings.text("pattern", "*");
  options.has_source = settings.boolean("source", true);
  options.acknowledge = settings.boolean("acknowledge", true);
  const FolderSink usual = take_collection(settings);
  options.acknowledgements = usual;
  options.acknowledgements.directory = settings.text("acknowledge_directory", "out");
  options.always_contrl = settings.choice("contrl", "asked", {"asked", "always"}) == "always";
  options.encoding = settings.text("encoding", "");
  if (!options.encoding.empty()) {
    const auto encoding = text::encoding_named(options.encoding);
    if (encoding)
      options.encoding = *encoding;
    else
      settings.wrong("encoding", encoding.error().message);
  }
  options.guides = edi::usual_guides();
  for (const std::string& name : settings.texts("guides")) {
    const auto text = sys::read_text_file(std::filesystem::path{directory} / name, guide_bytes_max);
    const auto guides = text ? edi::parse_guides(*text) : Failure{text.error()};
    if (!guides)
      settings.wrong("guides", name + ": " + guides.error().message);
    else
      options.guides.insert(options.guides.end(), guides->begin(), guides->end());
  }
  if (auto envelope = settings.table("envelope"))
    options.envelope = take_envelope(*envelope, options);
  // An adapter that sends test interchanges also accepts them by default. With "park", an inbound
  // test interchange becomes a dead letter.
  const char* tests = options.envelope.test ? "read" : "park";
  options.read_tests = settings.choice("tests", tests, {"park", "read"}) == "read";
  std::set<std::string> types;
  for (Settings& table : settings.tables("out")) {
    options.out.push_back(take_out(table, usual, options));
    if (!types.insert(options.out.back().type).second)
      settings.wrong(
          "out", "the type '" + options.out.back().type + "' is defined in more than one table");
  }
  TRY(settings.done());
  if (options.has_source) TRY(require_arrival(settings));
  return options;
}

}  // namespace mainstay::adapters
