// Cap'n Proto before 1.0 relies on a reversed operator==, which the language does not form for a
// class that declares operator!=. This header precedes the system's, and adds the operator.
#pragma once
#pragma GCC system_header

#include_next <kj/string.h>

namespace kj {

inline bool operator==(const char* left, const StringPtr& right) {
  return StringPtr{left} == right;
}

}  // namespace kj
