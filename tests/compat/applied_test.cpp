// Checks that all releases compute the same results from the same commands. The results are the
// outcomes with their rejection messages, the stored declarations and the state hash.
//
// applied/<release>.txt is a transcript that the named release produced. Every later release must
// produce the same lines for its commands, because nodes of both releases may run in one cluster.
// Add a command to the transcript of the release that introduces it.
//
//   applied_test            checks all transcripts
//   applied_test --rewrite  regenerates the results in the transcript of this release
//
// Each block of a transcript is one command. It has the operation ID, the conditions ("if …"), the
// actions, and then the result ("= …"). A line "by NAME NOTE" sets the command's author, and "turn
// KIND NOTE" makes an actor the author. "step" begins the next step, and "range …" is a condition
// on rows (see read_range_check()). "fence OPERATION PATTERN…" is a fence, which is limited if it
// has patterns. Instead of actions, a block may have a line "region …" (see region_command()). The
// following lines apply to all later blocks:
//
//   time N, wait N   set or advance the leader's clock
//   proof S J C U    the four fields of the leader's TimeProof
//   version N        the cluster version; the default is 1
//   window N         the default retention window
//   in NAME          the cluster that runs the commands; each cluster begins empty
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <map>
#include <sstream>

#include <gtest/gtest.h>

#include "runtime/record/author.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/index_key.hpp"
#include "runtime/record/ranges.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/record/state_machine.hpp"
#include "tests/unit/record/commands.hpp"

namespace mainstay::compat {
namespace {

namespace fs = std::filesystem;
using namespace record;

const fs::path transcripts = MAINSTAY_APPLIED;

constexpr std::array<std::pair<std::string_view, ActionKind>, 6> actions{
    {{"put", ActionKind::put},
     {"patch", ActionKind::patch},
     {"remove", ActionKind::remove},
     {"post", ActionKind::post},
     {"declare", ActionKind::declare},
     {"undeclare", ActionKind::undeclare}}};

std::string rest_of(std::istringstream& in) {
  std::string text;
  std::getline(in >> std::ws, text);
  return text;
}

// Expands each "x\times{300}" to 300 copies of x. This notation keeps long values readable in a
// transcript.
std::string unfolded(std::string text) {
  for (std::size_t at = text.find("\\times{"); at != std::string::npos;
       at = text.find("\\times{")) {
    const std::size_t end = text.find('}', at);
    const int times = std::stoi(text.substr(at + 7, end - at - 7));
    std::string more;
    for (int i = 1; i < times; ++i) more += text[at - 1];
    text.replace(at, end - at + 1, more);
  }
  return text;
}

// Parses a condition line, which has one of these forms:
//
//   if COLLECTION KEY version|not|exists|absent|field …
//   if LEDGER balance AMOUNT name=value …
void read_condition(std::istringstream& in, Command& command) {
  std::string collection, key, what, text;
  in >> collection >> key;
  if (key == "balance") {
    BalanceCheck check{collection, {}, {}};
    in >> text;
    check.at_least = Decimal::parse(text).value();
    for (std::string pair; in >> pair;)
      check.dimensions.emplace_back(pair.substr(0, pair.find('=')),
                                    pair.substr(pair.find('=') + 1));
    command.balances.push_back(std::move(check));
    return;
  }
  Condition condition;
  in >> what;
  if (what == "exists") condition.must_exist = true;
  if (what == "absent") condition.must_be_absent = true;
  if (what == "version") condition.version_is = std::stoull(rest_of(in));
  if (what == "not") condition.version_is_not = {std::stoull(rest_of(in))};
  if (what == "field") {
    in >> text;
    condition.fields.push_back({text, Bytes{rest_of(in)}});
  }
  ASSERT_NE(condition, Condition{}) << "an unknown condition: " << what;
  command.checks.push_back({collection, key, condition});
}

Action read_action(ActionKind kind, std::istringstream& in) {
  Action action;
  action.kind = kind;
  const bool declares = kind == ActionKind::declare || kind == ActionKind::undeclare;
  action.collection = system_collection::collections;
  if (!declares) in >> action.collection;
  in >> action.key;
  const std::string value = unfolded(rest_of(in));
  if (!value.empty()) action.value = Bytes{value};
  return action;
}

// "range DIGEST COLLECTION LIMIT records [PREFIX [AFTER]]", "… index NAME JSON" or
// "… balances name=value …". DIGEST stands for the rows that the sender has read.
RangeCheck read_range_check(std::istringstream& in) {
  RangeCheck check;
  RowRange& range = check.range;
  std::string digest, kind;
  in >> digest >> range.collection >> range.limit >> kind;
  check.digest = {std::stoull(digest.substr(0, 16), nullptr, 16),
                  std::stoull(digest.substr(16), nullptr, 16)};
  if (kind == "records") {
    in >> range.match >> range.after;
  } else if (kind == "index") {
    range.kind = RangeKind::index;
    in >> range.index;
    range.match = index_key(json::parse(rest_of(in)).value()).value();
  } else {
    range.kind = RangeKind::balances;
    for (std::string pair; in >> pair;)
      range.dimensions.emplace_back(pair.substr(0, pair.find('=')),
                                    pair.substr(pair.find('=') + 1));
  }
  return check;
}

// Runs the commands of a transcript on an empty state.
class Transcript {
 public:
  // Returns the transcript with its result lines replaced by the results of this build.
  std::string answer(std::istream& in) {
    std::string answers;
    for (std::string line; std::getline(in, line);) {
      if (line.starts_with("= ")) continue;
      if (line.empty() && started_) answers += run();
      if (!line.empty() && !line.starts_with("#")) read(line);
      answers += line + "\n";
    }
    return started_ ? answers + run() : answers;
  }

 private:
  bool read_setting(const std::string& word, std::istringstream& in) {
    if (word == "time")
      in >> wall_millis_;
    else if (word == "wait")
      wall_millis_ += std::stoull(rest_of(in));
    else if (word == "proof")
      in >> proof_.steady_since >> proof_.jumped_to >> proof_.confirmed >> proof_.undoes_jump;
    else if (word == "version")
      in >> options_.version;
    else if (word == "window")
      in >> options_.window_ms;
    else if (word == "in")
      in >> cluster_;
    else
      return false;
    return true;
  }

  Command region_command(std::istringstream& in) {
    std::string verb, first, second;
    in >> verb >> first >> second;
    if (verb == "add") return pair_regions(cluster_, first);
    if (verb == "join") return join(first);
    if (verb == "pull") return pull(first);
    if (verb == "heartbeat") return region_heartbeat(first);
    if (verb == "renew") return renew_lease(first, replica().state.counters().revision);
    if (verb == "resume") return resume_lease();
    if (verb == "home") return move_home(first, second);
    if (verb == "hand-over") return hand_over(first == "back");
    if (verb == "take-over") return take_over();
    if (verb == "set-times") return set_times({std::stoull(first), std::stoull(second)});
    if (verb == "pause") return pause_link(std::stoull(first));
    EXPECT_EQ(verb, "remove");
    return remove_region();
  }

  // Returns the command that joins the region of `peer`. It first copies the peer's records, as a
  // restore does.
  Command join(const std::string& peer) {
    replica().state = clusters_.at(peer).state;
    Counters counters = replica().state.counters();
    const Revision copied = counters.revision;
    counters.revision = last_restore(copied) + restored_revisions;
    replica().state.set_counters(counters);
    return join_region(cluster_, copied, peer);
  }

  Command pull(const std::string& peer) {
    const RegionFacts sender{peer, options_.version, options_.version, wall_millis_};
    PageRequest request;
    request.after = read_pairing(replica().state).position;
    return merge_page(make_page(clusters_.at(peer).state, sender, request).value());
  }

  void read(const std::string& line) {
    std::istringstream in{line};
    std::string word;
    in >> word;
    if (read_setting(word, in)) return;
    if (!started_) command_ = {};
    started_ = true;
    if (word == "operation") {
      in >> command_.operation;
    } else if (word == "fence") {
      in >> word;
      command_ = fence_command(word, {std::istream_iterator<std::string>{in}, {}});
    } else if (word == "step") {
      command_.steps.push_back(static_cast<std::uint32_t>(command_.actions.size()));
    } else if (word == "range") {
      command_.ranges.push_back(read_range_check(in));
    } else if (word == "region") {
      command_ = region_command(in);
    } else if (word == "by") {
      in >> word;
      command_.author = encode_author({.name = word, .note = rest_of(in)});
    } else if (word == "turn") {
      in >> word;
      command_.author =
          encode_author({.kind = AuthorKind::actor, .name = word, .note = rest_of(in)});
    } else if (word == "if") {
      read_condition(in, command_);
    } else {
      const auto* const known = std::find_if(actions.begin(), actions.end(),
                                             [&](const auto& each) { return each.first == word; });
      ASSERT_NE(known, actions.end()) << "an unknown word: " << line;
      command_.actions.push_back(read_action(known->second, in));
    }
  }

  std::string run() {
    started_ = false;
    if (command_.operation.empty()) command_.operation = "operation " + std::to_string(++number_);
    const auto version = static_cast<std::uint16_t>(options_.version);
    const Batch batch{NodeId{1}, BootId{2}, 3, {named(command_.operation, command_)}, version};
    const LogBatch entry{wall_millis_, {batch}, proof_};
    const std::uint64_t index = replica().state.counters().applied_index + 1;
    const Outcome outcome =
        apply(replica().state, replica().declarations, index, 1, entry, options_)
            .at(0)
            .outcomes.at(0);
    return "= " + text_of(outcome) + "\n= hash " + hex_of(replica().state.counters().hash) + "\n" +
           stored(outcome);
  }

  static std::string text_of(const Outcome& outcome) {
    std::string text = outcome.replayed ? "replayed: " : "";
    if (outcome.refused) {
      text += "refused " + std::string{to_string(*outcome.refused)} + " at " +
              std::to_string(static_cast<int>(outcome.part)) + "/" +
              std::to_string(outcome.position);
      if (outcome.found_version != 0) text += " version " + std::to_string(outcome.found_version);
      return text + ": " + outcome.detail;
    }
    text += "done as revision " + std::to_string(outcome.revision);
    for (const ActionResult& result : outcome.results)
      text += ", version " + std::to_string(result.version) + (result.created ? " created" : "") +
              (result.changed ? "" : " unchanged");
    return text;
  }

  // Returns result lines for each stored value that differs from the submitted one, and for each
  // record's author.
  std::string stored(const Outcome& outcome) const {
    std::string text;
    if (outcome.refused || command_.kind == CommandKind::region) return text;
    for (const Action& action : command_.actions) {
      const std::string value = clusters_.at(cluster_).value(action.collection, action.key);
      if (!value.empty() && value != action.value.view() && value.size() < 1000)
        text += "= stored " + value + "\n";
      const auto row = clusters_.at(cluster_).state.find_record(action.collection, action.key);
      if (const auto author = row ? decode_author(row->author.view()) : std::nullopt)
        text += "= author " + std::string{author->name} + ": " + std::string{author->note} + "\n";
    }
    return text;
  }

  Replica& replica() { return clusters_[cluster_]; }

  std::map<std::string, Replica> clusters_;
  std::string cluster_;
  ApplyOptions options_{.window_ms = retention, .version = 1};
  TimeProof proof_;
  Command command_;
  bool started_ = false;
  std::uint64_t wall_millis_ = 1;
  int number_ = 0;
};

std::string read_file(const fs::path& path) {
  std::ifstream in{path};
  return {std::istreambuf_iterator<char>{in}, {}};
}

std::string answered(const fs::path& path) {
  std::ifstream in{path};
  return Transcript{}.answer(in);
}

TEST(Applied, EveryReleasesCommandsHaveTheOutcomesThatItGave) {
  std::size_t count = 0;
  for (const auto& file : fs::directory_iterator(transcripts)) {
    ++count;
    EXPECT_EQ(answered(file.path()), read_file(file.path()))
        << file.path()
        << ": replicas of that release would compute another state. Keep what they compute, and "
           "check "
        << "before the log what has to be stricter.";
  }
  EXPECT_GT(count, 0U);
}

int rewrite() {
  const fs::path path = transcripts / (std::string{MAINSTAY_RELEASE} + ".txt");
  if (!fs::exists(path)) {
    std::cerr << path << ": write its commands first\n";
    return 2;
  }
  const std::string text = answered(path);
  std::ofstream{path} << text;
  std::cout << "wrote " << path << "\n";
  return 0;
}

}  // namespace
}  // namespace mainstay::compat

int main(int argc, char** argv) {
  testing::InitGoogleTest(&argc, argv);
  if (argc > 1 && std::string_view{argv[1]} == "--rewrite") return mainstay::compat::rewrite();
  return RUN_ALL_TESTS();
}
