// Feeds fuzzed text to the parsers that read from the network or from an operator's files. If one
// of the invariants below is violated, the process aborts.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace mainstay::fuzz {

// Parses a stream of HTTP requests, routes them and decodes their targets. Returns the number of
// requests. Each request must get exactly one response, and a decoded target must survive encoding
// it again. Bytes that arrive one at a time must yield the same requests as bytes that arrive
// together.
int feed_http(std::string_view bytes);

// Returns whether the text is valid JSON. A valid value must parse back to itself, both from its
// normal text and from its canonical text.
bool feed_json(std::string_view text);

// Returns whether the text is a valid configuration file. A rejection must come with an error
// message.
bool feed_config(std::string_view text);

// Parses a user's file as a table and as JSON values, and returns whether it had a row. The result
// must not depend on the size of the pieces in which the file is read. The table's rows must be
// unchanged after they are written and read again.
bool feed_table(std::string_view bytes);

// Valid texts that serve as seeds for mutation.
std::vector<std::string> http_samples();
std::vector<std::string> json_samples();
std::vector<std::string> config_samples();
std::vector<std::string> table_samples();

}  // namespace mainstay::fuzz
