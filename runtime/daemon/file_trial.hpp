// Tests how an adapter would read a file from its external system. The test uses the adapter's real
// code and settings, but no cluster, no real folder and no external system.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/daemon/adapters.hpp"

namespace mainstay::daemon {

struct TriedMessage {
  std::string id, version, type;
  // The decoded documents, or the error that would make the message a dead letter.
  Result<std::vector<json::Value>> documents;
};

// A callback for each message. It returns false to stop reading.
using TakeMessage = std::function<bool(const TriedMessage& message)>;

// Returns true if the adapter reads files from a folder and splits them into messages itself.
bool reads_folder(const integration::AdapterDefinition& definition);

// Puts the file into a temporary folder, and lets an adapter for which reads_folder() is true read
// it as `trial` says. Returns false if the adapter ignores the file because of its name. Fails with
// `io_error`, or with an error of the adapter or its settings.
Result<bool> read_in_folder(const OneAdapter& from, integration::FileTrial trial,
                            const std::string& name, const std::string& content,
                            const TakeMessage& take);

// For an adapter that does not read a folder, decodes the file as the body of one message. Fails if
// the settings are invalid.
Result<TriedMessage> read_as_message(const OneAdapter& from, const std::string& type,
                                     const std::string& name, const std::string& content);

// Reads the file as input for the mapping named `mapping`. That mapping determines whether the file
// holds a type of message or data for a reconciliation. The file's name matters only if several
// tables of the settings could apply. Their file patterns then select the table.
// Errors: invalid_argument (the file contains no message), io_error (no temporary folder), and the
// errors of the adapter and its settings.
Result<std::vector<TriedMessage>> try_file(const OneAdapter& adapter, const std::string& mapping,
                                           const std::string& name, const std::string& content);

}  // namespace mainstay::daemon
