// The precompiled header. It contains the headers that nearly every source file includes. A change
// to any of them rebuilds everything, so do not add a header that only some layers use.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <charconv>
#include <chrono>
#include <cmath>
#include <condition_variable>
#include <deque>
#include <filesystem>
#include <fstream>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <thread>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <variant>
#include <vector>

#include <fmt/format.h>

#include "runtime/base/ids.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

// Nothing calls these functions. clang stores the templates that they use in the precompiled
// header, instead of instantiating them again for each source file. GCC cannot do that, and would
// instantiate all of them in every unit.
#ifdef __clang__
namespace mainstay::precompiled {

template <class T>
Result<T> use_containers(T value) {
  std::vector<T> list{value}, copy = list;
  list.reserve(1);
  list.push_back(value);
  list.push_back(T{});
  list.insert(list.end(), copy.begin(), copy.end());
  copy = list;
  list = std::move(copy);
  std::map<std::string, T> map, other = map;
  map[""] = value;
  other = map;
  std::optional<T> maybe = value;
  maybe = std::optional<T>{};
  if (!map.contains("")) return fail(Errc::internal, "");
  return value;
}

inline std::string use_templates(const std::string& text, std::string_view view) {
  (void)use_containers(text);
  (void)use_containers(view);
  (void)use_containers(std::uint64_t{});
  (void)use_containers(json::Value{});
  std::set<std::string> set{text}, copy = set;
  copy.insert(text + "" + text.substr(1) + std::string{view});
  return "" + fmt::format("{}{}{}{}{}{}{}{}", text, view, "", 1, 1U, 1L, 1UL, 1.0);
}

}  // namespace mainstay::precompiled
#endif
