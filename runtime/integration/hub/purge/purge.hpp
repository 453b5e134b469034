// Selects the records to purge, one page and commit at a time. A purge deletes finished records and
// returns their content for an archive. This file only reads the view and returns commands.
//
// An order is purged together with its facts, which are the records that refer to it, such as its
// shipments. Facts are never purged first, because the hub would then recompute the order's
// progress and export it. If they do not fit into one commit, the row
// hub-purged/%rest/<collection>/<number> makes the next page continue with the remaining facts.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "runtime/integration/canonical/from_facts.hpp"
#include "runtime/integration/hub/purge/open_work.hpp"
#include "runtime/integration/hub/purge/order_links.hpp"

namespace mainstay::integration {

struct PurgeSelection {
  std::string collection;
  WallTime before = WallTime::max();  // The record and its facts must be unchanged since this time.
  std::string key = {};               // If not empty, only this record is selected.
  // An optional filter on the record's value.
  std::function<bool(std::string_view value)> where = {};
  // Whether unfinished records are purged too.
  bool any_status = false;
  // A dry run, which counts the records but plans no writes.
  bool only_counts = false;
  std::string after = {};  // The `next` of the previous page.
  // Returns whether goods at a location are still the plant's stock. The status of a lot that is in
  // stock is kept. If this function is unset, stock is ignored.
  std::function<bool(const std::string& location)> holds_stock = {};
  // Corrects the shipped quantities of an order by its stock moves, as the order query does.
  // Returns false if it cannot, and the order then stays. If it is unset, moves are ignored.
  std::function<bool(const record::StateReader& view, const std::string& key, json::Value& order,
                     const Facts& shipments, bool has_unique_number)>
      apply_moves = {};
};

struct PurgePage {
  struct Part {
    std::uint64_t records = 0;
    std::string lines;  // The records as NDJSON, in the format of `mainstay import`.
  };
  std::map<std::string, Part> parts;  // Keyed by collection.
  // The keys of records that cannot be purged, with the reasons.
  std::vector<std::pair<std::string, std::string>> refused;
  // `unfinished` counts the selected records that stay because they or their facts are still in
  // use.
  std::uint64_t scanned = 0, unfinished = 0;
  record::Command command;
  std::string next;
  bool is_last = true;
  std::uint64_t timers = 0;  // The pending timers of the purged actors.
};

// Returns the collections whose records are purged together with those of `collection`.
std::vector<std::string> fact_collections(const std::string& collection);

// Plans one page. Pass the same `links` for all pages, because otherwise each page scans all facts.
PurgePage plan_purge(const record::StateReader& view, const OpenWork& work,
                     const PurgeSelection& selection, OrderLinks* links = nullptr);

}  // namespace mainstay::integration
