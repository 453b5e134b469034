// Describes the Tryton models that the adapter can read, with the message type and the fields of
// each model.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace mainstay::adapters::tryton {

// Describes child rows that are embedded in their parent's document, such as the lines of an order.
struct ChildModel {
  std::string member;  // The JSON field of the parent's document that holds the child rows.
  std::vector<std::string> links;  // The parent's fields that list the IDs of the child rows.
  // The parent's relation field through which a poll searches for changed child rows. For example,
  // "lines" makes it test "lines.write_date". It is empty if the field of another ChildModel
  // already covers these rows.
  std::string changed;
  // The Tryton model of the child rows, and their fields to read.
  std::string model;
  std::vector<std::string> fields;
};

struct ReadModel {
  std::string model;
  std::string type;  // The message type of the model's rows.
  std::string kind;  // The name of the model in a reconciliation.
  // The fields to read in addition to id, _timestamp, create_date and write_date.
  std::vector<std::string> fields;
  std::vector<ChildModel> children;
  // Only rows in these states are read. If empty, all rows are read.
  std::vector<std::string> states;
};

const std::vector<ReadModel>& known_models();
const ReadModel* known_model(std::string_view model);

}  // namespace mainstay::adapters::tryton
