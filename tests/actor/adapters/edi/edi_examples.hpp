// A fixture that runs the adapter definitions in config/examples/adapters/edi. It converts a
// partner's file to records, and a record to the interchanges that the partner receives.
#pragma once

#include <memory>
#include <sstream>
#include <string>

#include "actors/adapters/edi/edi_adapter.hpp"
#include "runtime/integration/canonical/collections.hpp"
#include "runtime/integration/mapping/mapping.hpp"
#include "tests/actor/adapters/example_export.hpp"

namespace mainstay::adapters {

class EdiExamples : public FolderTest {
 protected:
  static constexpr const char* examples = "config/examples/adapters/edi/";

  static std::string text_in(const std::string& path) {
    std::ostringstream text;
    text << std::ifstream{path, std::ios::binary}.rdbuf();
    return text.str();
  }

  // Imports the content `file` with the definition `name`. Returns one line for each record, or the
  // error message if the mapping rejects a message.
  std::string records_of(const std::string& name, const std::string& file) {
    const Definition definition = open(name);
    std::filesystem::remove_all(root_ / "in");
    write("in/a.edi", file);
    const auto page = definition.adapter->fetch("", 10).value();
    std::string records;
    for (const auto& message : page.messages) {
      // rejections_test.cpp covers these types.
      if (message.type == "AK9" || message.type == "UCI") continue;
      const auto documents = definition.adapter->decode(message);
      const auto type =
          definition.table.at_path("source.types")[message.type]["mapping"].value<std::string>();
      EXPECT_TRUE(documents && type) << message.type << to_string(documents.error());
      if (!documents || !type) continue;
      const auto mapped =
          mapping(*type)->apply(documents->at(0), {"edi", message.id, "v", "2026-11-28T07:15:00Z"});
      if (!mapped) {
        records += mapped.error().message + "\n";
        continue;
      }
      for (integration::MappedRecord record : mapped->records) {
        EXPECT_EQ(canonical_violation(record), std::nullopt);
        record.value.erase("origin");
        records += record.collection + "/" + record.key + " " + json::to_text(record.value) + "\n";
      }
    }
    return records;
  }

  // Returns the interchanges that the exports of the definition `name` send when `record` changes.
  std::string sent_for(const std::string& name, const std::string& collection,
                       const std::string& record) {
    const Definition definition = open(name);
    std::filesystem::remove_all(root_ / "out");
    std::string sent;
    for (const toml::node& one : *definition.table["export"].as_array()) {
      const toml::table& exported = *one.as_table();
      if (exported["collection"].value<std::string>() != collection) continue;
      const std::string file = *exported["mapping"].value<std::string>();
      const auto mapped = example_export("edi/" + name + ".toml", file, collection, record);
      EXPECT_TRUE(mapped) << file << ": " << mapped.error().message;
      if (!mapped) continue;
      for (const integration::MappedEffect& effect : mapped->effects) {
        const auto done =
            definition.adapter->apply({effect.key, effect.type, effect.subject, effect.document});
        EXPECT_EQ(done.verdict, integration::Verdict::done) << file << ": " << done.detail;
        sent += read(text_of(done.receipt, "file"));
      }
    }
    return sent;
  }

 private:
  struct Definition {
    toml::table table;
    std::unique_ptr<integration::Adapter> adapter;
  };
  Definition open(const std::string& name) const {
    Definition definition{toml::parse_file(examples + name + ".toml"), nullptr};
    json::Value settings = example_settings("edi/" + name + ".toml");
    for (const char* remote : {"url", "key_file", "known_hosts"}) settings.erase(remote);
    settings.set("arrival", json::Value::string("rename"));
    auto made = make_edi_adapter(context(json::to_text(settings)));
    EXPECT_TRUE(made) << to_string(made.error());
    definition.adapter = std::move(*made);
    return definition;
  }
  static std::shared_ptr<const integration::Mapping> mapping(const std::string& file) {
    auto parsed = integration::Mapping::parse(json_of(text_in(examples + file)));
    if (!parsed) throw std::runtime_error{file + ": " + parsed.error().message};
    return *parsed;
  }
};

}  // namespace mainstay::adapters
