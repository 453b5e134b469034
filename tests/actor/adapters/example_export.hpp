// Applies an example's export mapping to a record, as `map test --definition` does.
#pragma once

#include "runtime/integration/hub/outbound/instructed.hpp"
#include "runtime/integration/mapping/definition_tables.hpp"
#include "tests/actor/adapters/adapter_fixture.hpp"

namespace mainstay::adapters {

// `definition` is a path relative to config/examples/adapters. The mapping `file` is in the same
// directory as the definition.
inline Result<integration::Mapped> example_export(const std::string& definition,
                                                  const std::string& file,
                                                  const std::string& collection,
                                                  std::string_view record) {
  const std::filesystem::path path = "config/examples/adapters/" + definition;
  const toml::table table = toml::parse_file(path.string());
  std::ostringstream units, text;
  units << toml::json_formatter{*table["units"].as_table()};
  text << std::ifstream{path.parent_path() / file}.rdbuf();
  TRY_ASSIGN(const auto mapping,
             integration::parse_mapping(json_of(text.str()), json_of(units.str())));
  return mapping->apply(expects_instruction(*mapping)
                            ? sample_instruction(collection, json_of(record), *mapping)
                            : json_of(record),
                        {"edi", collection + "/k", "1", "2026-11-28T07:15:00Z", "1"});
}

}  // namespace mainstay::adapters
