#include "runtime/integration/edi/destinations.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"

namespace mainstay::edi {

namespace {

// An SDQ segment has a unit, a qualifier that gives the type of the location codes, and up to ten
// pairs of a location and a quantity. An example is SDQ*EA*92*STORE1*5*STORE2*7.
constexpr std::size_t destination_elements_max = 22;

json::Array destinations_of(const json::Value& line) {
  json::Array destinations;
  for (const json::Value& segment : json::items_at(line, "unexpected")) {
    if (json::text_of(segment, "segment") != "SDQ") continue;
    const json::Array& elements = json::items_at(segment, "elements");
    for (std::size_t at = 2; at + 1 < std::min(elements.size(), destination_elements_max); at += 2)
      if (elements[at + 1] != json::Value::string(""))
        destinations.push_back(json::Value::object({{"location", elements[at]},
                                                    {"qualifier", elements[1]},
                                                    {"quantity", elements[at + 1]},
                                                    {"unit", elements[0]}}));
  }
  return destinations;
}

}  // namespace

void add_destinations(json::Value& document) {
  json::Value* lines = document.find("lines");
  if (lines == nullptr || !lines->is(json::Type::array)) return;
  for (json::Value& line : lines->items())
    if (json::Array found = destinations_of(line);
        !found.empty() && line.find("destinations") == nullptr)
      line.set("destinations", json::Value::array(std::move(found)));
}

}  // namespace mainstay::edi
