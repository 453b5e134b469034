// An example of an adapter that is built outside Mainstay's source tree. It reads the lines of one
// file as inbound messages, and appends each outbound operation (Effect) as a line to another file.
// It also has a lookup, a backfill, a reconciliation and a stated capability.
// docs/writing-an-adapter.md explains these.
#include <filesystem>
#include <fstream>
#include <string>

#include "runtime/integration/extended_adapter.hpp"

namespace {

using namespace mainstay;
using namespace mainstay::integration;

json::Value document_of_line(const std::string& line) {
  return json::Value::object({{"text", json::Value::string(line)}});
}

class LinePrinter final : public ExtendedAdapter {
 public:
  LinePrinter(std::string in, std::string out) : in_{std::move(in)}, out_{std::move(out)} {}

  AdapterTraits traits() const override { return {true, true, false}; }

  // The position is the number of lines that were read.
  Result<Page> fetch(const std::string& position, std::size_t messages_max) override {
    const std::size_t done = position.empty() ? 0 : std::stoul(position);
    std::ifstream file{in_};
    std::string line;
    std::size_t number = 0;
    Page page;
    for (; std::getline(file, line); ++number) {
      if (number < done) continue;
      page.more = page.messages.size() == messages_max;
      if (page.more) break;
      RawMessage message;
      message.id = "line " + std::to_string(number + 1);
      message.type = "line";
      message.body = line;
      page.messages.push_back(std::move(message));
    }
    page.position = std::to_string(done + page.messages.size());
    return page;
  }

  // The file keeps all its lines, so a backfill reads it again from the start.
  Result<Page> backfill(const Range& range, const std::string& position,
                        std::size_t messages_max) override {
    if (!range.from.empty() || !range.to.empty())
      return fail(Errc::invalid_argument, "a backfill reads the whole file, and takes no bounds");
    return fetch(position, messages_max);
  }

  // Lists the lines for a reconciliation. The cursor is a position.
  Result<ObservedPage> observe(const std::string&, const std::string& after) override {
    TRY_ASSIGN(const Page page, fetch(after, 100));
    ObservedPage observed;
    for (const RawMessage& message : page.messages)
      observed.items.push_back({message.id, document_of_line(message.body)});
    if (page.more) observed.next = page.position;
    return observed;
  }

  Result<std::vector<json::Value>> decode(const RawMessage& message) override {
    return std::vector{document_of_line(message.body)};
  }

  EffectResult apply(const Effect& effect) override {
    std::ofstream file{out_, std::ios::app};
    if (!file) return EffectResult::failed(Verdict::transient, "cannot open " + out_);
    file << effect.key << ' ' << json::to_text(effect.document) << std::endl;
    // The outcome is unknown, because part of the line may have been written.
    if (!file) return EffectResult::failed(Verdict::unknown, "cannot write " + out_);
    return EffectResult::done();
  }

  Result<std::optional<json::Value>> lookup(const Effect& effect) override {
    std::ifstream file{out_};
    std::string line;
    while (std::getline(file, line))
      if (line.starts_with(effect.key + " ")) return std::optional{json::Value::boolean(true)};
    return std::optional<json::Value>{};
  }

  Result<std::vector<SetupCheck>> check_destinations() override {
    const std::filesystem::path directory = std::filesystem::absolute(out_).parent_path();
    SetupCheck check{"output file"};
    if (!std::filesystem::is_directory(directory)) check.problem = "its directory does not exist";
    return std::vector{check};
  }

 private:
  const std::string in_;
  const std::string out_;
};

Result<std::unique_ptr<Adapter>> make(const AdapterContext& context) {
  const json::Value* in = context.settings.find("in");
  const json::Value* out = context.settings.find("out");
  if (in == nullptr || out == nullptr)
    return fail(Errc::invalid_argument, "settings.in and settings.out: two files are expected");
  return std::make_unique<LinePrinter>(in->text(), out->text());
}

// Reading changes nothing, so `mainstay adapter check` may try the mapping on the first lines.
Capabilities describe(const json::Value&) {
  Capabilities stated;
  stated.messages["line"].can_be_sampled = true;
  return stated;
}

}  // namespace

MAINSTAY_ADAPTERS(kinds) {
  kinds.add("line-printer", make, describe);
}
