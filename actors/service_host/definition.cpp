#include "actors/service_host/definition.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/config/values.hpp"
#include "runtime/base/definition_table.hpp"
#include "runtime/base/definition_text.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/cluster/placement/shards.hpp"

namespace mainstay::service_host {

namespace {

constexpr std::size_t name_bytes_max = 48;
constexpr Millis hour{3'600'000};

bool is_name(const std::string& name) {
  return !name.empty() && name.size() <= name_bytes_max &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string::npos;
}

Result<void> parse_restarts(const std::string& where, const json::Value& value,
                            kit::RestartBudget& into) {
  DefinitionTable in{where, value};
  into.restarts_max = in.number("max", into.restarts_max, 0, 1'000);
  into.within = in.duration("within", into.within, Millis{1'000}, 24 * hour);
  return in.finish();
}

}  // namespace

bool Definition::runs_actors() const {
  return kind == placement::actor_kind && library.empty();
}

DefinitionsProvider with_shards(DefinitionsProvider provider) {
  using DefinitionPtr = std::shared_ptr<const Definition>;
  // Caches the last input (`given`), its expansion (`sharded`) and the shards of each definition,
  // so that unchanged definitions keep their pointers.
  struct Known {
    DefinitionsPtr given, sharded;
    std::map<DefinitionPtr, std::vector<DefinitionPtr>> shards;
  };
  return [provider = std::move(provider), known = std::make_shared<Known>()] {
    const DefinitionsPtr given = provider();
    if (given == known->given) return known->sharded;
    const auto sharded = std::make_shared<Definitions>(Definitions{{}, given->mistakes});
    Known before = std::exchange(*known, Known{given, sharded, {}});
    for (const DefinitionPtr& definition : given->usable) {
      // Takes over the definition's shards from the previous call. The loop below creates them only
      // if there were none.
      auto& shards = known->shards[definition] = std::move(before.shards[definition]);
      while (shards.size() < definition->shards) {
        Definition one = *definition;
        one.shard = static_cast<std::uint32_t>(shards.size());
        one.name = placement::shard_name(definition->name, one.shard);
        shards.push_back(std::make_shared<const Definition>(std::move(one)));
      }
      sharded->usable.insert(sharded->usable.end(), shards.begin(), shards.end());
    }
    return known->sharded;
  };
}

Result<Definition> parse_definition(const std::string& name, const json::Value& text) {
  const std::string where = "service '" + name + "'";
  Definition out;
  out.name = name;
  DefinitionTable top{where, text};
  out.kind = top.text("kind", "", true);
  out.library = top.text("library", "");
  if (out.runs_actors())
    TRY(cluster::mail::check_kind(name));
  else if (!is_name(name))
    return fail(Errc::invalid_argument,
                fmt::format("{}: the name must have 1 to {} characters from a-z, 0-9 and '-'",
                            where, name_bytes_max));
  const std::string placement = top.text("placement", "one");
  out.everywhere = placement == "each";
  if (placement != "one" && placement != "each")
    top.problem("placement", "expected \"one\" or \"each\"");
  if (out.runs_actors()) {
    out.shards = static_cast<std::uint32_t>(top.number("shards", 1, 1, placement::shards_max));
    if (out.everywhere)
      top.problem("placement", "each shard of an actor runs on one node. Use the setting 'shards'");
  }
  out.zone = top.text("zone", "");
  if (out.everywhere && !out.zone.empty())
    top.problem(
        "zone",
        "a service with placement = \"each\" runs in every zone. Remove one of the two settings");
  out.answers_within = top.duration("answers_within", out.answers_within, Millis{100}, 24 * hour);
  if (const json::Value* settings = top.find("settings"); settings != nullptr)
    out.settings = *settings;
  if (!out.settings.is(json::Type::object)) top.problem("settings", "expected a table");
  out.has_answer_limit = out.runs_actors() || text.find("answers_within") != nullptr;
  if (out.runs_actors()) {
    // The service that runs the shard cannot respond while a handler runs, which may take up to
    // `turn_within`. The limit is therefore at least twice that time, and at least the default. An
    // invalid `turn_within` is reported by that service's own settings check.
    const auto turn = config::parse_duration(text_of(out.settings, "turn_within"));
    out.answers_within = std::max({out.answers_within, Definition{}.answers_within,
                                   2 * std::min(turn.value_or(Millis{0}), hour)});
  }
  if (const json::Value* restarts = top.find("restarts"); restarts != nullptr)
    TRY(parse_restarts(where + ".restarts", *restarts, out.restarts));
  TRY(top.finish());
  const Hash128 hash = xxh3_128(hashed_definition_text(text));
  out.hash = fmt::format("{:016x}", hash[0] ^ hash[1]);
  return out;
}

}  // namespace mainstay::service_host
