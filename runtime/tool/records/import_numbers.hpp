// Reads the numbers that a table holds as text. Most have only one meaning, such as 350,5 or .85. A
// number such as 1.200 has two, so it takes the decimal mark that the others in its column show.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "runtime/base/result.hpp"

namespace mainstay::tool {

class DecimalMarks {
 public:
  // A survey calls learn() for the numbers of all rows that can be read ahead. It runs at most
  // once, and only if a number has two meanings.
  using Survey = std::function<void(DecimalMarks&)>;

  DecimalMarks() = default;
  // `declared` is "point", "comma" or "". `separator` is that of the fields, or '\0' for a sheet.
  DecimalMarks(std::string declared, char separator, Survey survey)
      : declared_{std::move(declared)}, separator_{separator}, survey_{std::move(survey)} {}

  // Records the decimal mark of the column, if the cell shows it.
  void learn(const std::string& column, const std::string& cell);
  // Returns the cell as a JSON number. The message of an error follows the words "…, which".
  Result<std::string> number_of(const std::string& column, const std::string& cell,
                                bool is_quantity);

 private:
  struct Shown {
    bool point = false, comma = false;
  };
  // Returns true if the file as a whole has decimal points, so that 1.200 raises no doubt.
  bool has_only_points() const;

  std::string declared_;
  char separator_ = ',';
  Survey survey_;
  std::map<std::string, Shown> shown_;  // The marks that each column has shown.
  std::map<std::string, char> chosen_;  // The mark of each column's numbers with two meanings.
};

}  // namespace mainstay::tool
