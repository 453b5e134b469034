// Planted bugs for mutation testing (`./check --mutants`). In a normal build, MUTANT(name) is the
// constant false, so the bug is compiled out. With MAINSTAY_MUTANTS defined, the simulator enables
// one bug by name. tests/sim/mutants.def lists and explains all of them.
#pragma once

#ifdef MAINSTAY_MUTANTS

namespace mainstay {
// The name of the active mutant, or "" for none. The simulator's main() sets it before anything
// else runs.
inline const char* active_mutant = "";
namespace detail {
constexpr bool same(const char* a, const char* b) {
  while (*a != '\0' && *a == *b) ++a, ++b;
  return *a == *b;
}
}  // namespace detail
}  // namespace mainstay
#define MUTANT(name) (::mainstay::detail::same(::mainstay::active_mutant, #name))

#else

#define MUTANT(name) false

#endif
