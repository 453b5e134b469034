#include <charconv>

#include <fmt/format.h>

#include "runtime/lab/torture/worker.hpp"

// Implements Numbered (see worker.hpp), which generates the sequentially numbered names that a
// client of the torture test writes. Its Comparison checks them against the names that the cluster
// lists, to find lost and unexpected writes. The members are:
//
//   tried_    the number of the last generated name
//   dropped_  the numbers of the writes that were not applied
//   doubted_  the numbers of the writes whose outcome is unknown
//   made_     in a Comparison, the generator of the names
//   next_     in a Comparison, the number that the list should have next
//   missing_  the names of lost writes
//   foreign_  the listed names that should not exist
namespace mainstay::torture {

std::string Numbered::name(std::uint64_t number) const {
  return fmt::format("{}-{:09}", prefix_, number);
}

std::string Numbered::next() {
  return name(++tried_);
}

// Records that the last write was not applied, and never will be. Its name must not be listed.
void Numbered::drop_last() {
  dropped_.insert(tried_);
}

// Records that the outcome of the last write is unknown. Its name may or may not be listed.
void Numbered::doubt_last() {
  doubted_.insert(tried_);
}

// The cluster's list has skipped the numbers from `next_` to just before `number`. Each of them
// counts as missing, unless its write failed or has an unknown outcome.
void Numbered::Comparison::skip_to(std::uint64_t number) {
  for (; next_ < number; ++next_)
    if (!made_.dropped_.contains(next_) && !made_.doubted_.contains(next_))
      missing_.push_back(made_.name(next_));
}

// Checks the next name that the cluster lists. The names must arrive in ascending order. `made_` is
// the generator of the names, and `foreign_` collects the unexpected ones.
void Numbered::Comparison::see(const std::string& name) {
  ++seen_;
  std::uint64_t number = 0;
  const std::size_t at = made_.prefix_.size() + 1;
  if (name.size() > at) std::from_chars(name.data() + at, name.data() + name.size(), number);
  // The name is unexpected if it is out of order, was never generated, or belongs to a write that
  // is known to have failed.
  if (number < next_ || number > made_.tried_ || name != made_.name(number) ||
      made_.dropped_.contains(number)) {
    foreign_.push_back(name);
    return;
  }
  skip_to(number);
  next_ = number + 1;
}

void Numbered::Comparison::end() {
  skip_to(made_.tried_ + 1);
}

}  // namespace mainstay::torture
