// Helpers for the tests of file formats. They build a FileForm from settings, and split a text into
// messages.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <gtest/gtest.h>

#include "actors/adapters/file/formats.hpp"

namespace mainstay::adapters {

// Builds a FileForm from the JSON `settings`. If `split` is "file", the entire file is one message.
// Otherwise each row is a message.
inline FileForm form_of(std::string_view settings, std::string_view split = "row") {
  const json::Value table = json::parse(settings).value();
  Settings taken{table};
  FileForm form = take_form(taken);
  form.whole = split == "file";
  EXPECT_TRUE(taken.done()) << taken.done().error().message;
  return form;
}

// Returns "<number>: <document>" for each message. If the file cannot be split, returns a single
// "error: <reason>".
inline std::vector<std::string> messages_of(std::string_view content, const FileForm& form) {
  const auto file = text_of_file(content, form);
  if (!file) return {"error: " + file.error().message};
  auto parts = cut(file->text, form);
  if (!parts) return {"error: " + parts.error().message};
  std::vector<std::string> all;
  while (const auto part = (*parts)()) {
    const auto document = read_part(part->body, form);
    all.push_back(std::to_string(part->number) + ": " +
                  (document ? json::to_text(*document) : "error: " + document.error().message));
  }
  return all;
}

}  // namespace mainstay::adapters
