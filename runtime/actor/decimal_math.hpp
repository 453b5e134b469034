// Operators for exact decimals in the handlers of durable actors. An integer mixes with a Decimal,
// but a double does not. A result with more than 38 digits or 18 decimal places throws
// std::overflow_error, which fails the turn. typed.hpp includes this header.
#pragma once

#include <compare>
#include <concepts>
#include <stdexcept>

#include "runtime/base/decimal.hpp"

namespace mainstay {

namespace decimal_math {

template <class T>
concept Exact = std::same_as<T, Decimal> || std::integral<T>;
template <class A, class B>
concept Operands = Exact<A> && Exact<B> &&(std::same_as<A, Decimal> || std::same_as<B, Decimal>);

template <Exact T>
Decimal decimal_of(const T& number) {
  if constexpr (std::integral<T>)
    return {number, 0};
  else
    return number;
}

inline Decimal checked(const Result<Decimal>& result) {
  if (!result) throw std::overflow_error{result.error().message};
  return *result;
}

}  // namespace decimal_math

// These are templates, so that a program's own operators take precedence.
template <class A, class B>
requires decimal_math::Operands<A, B> Decimal operator+(const A& a, const B& b) {
  return decimal_math::checked(decimal_math::decimal_of(a).plus(decimal_math::decimal_of(b)));
}
template <class A, class B>
requires decimal_math::Operands<A, B> Decimal operator-(const A& a, const B& b) {
  return decimal_math::checked(decimal_math::decimal_of(a).minus(decimal_math::decimal_of(b)));
}
template <class A, class B>
requires decimal_math::Operands<A, B> Decimal operator*(const A& a, const B& b) {
  return decimal_math::checked(decimal_math::decimal_of(a).times(decimal_math::decimal_of(b)));
}
template <std::same_as<Decimal> T>
Decimal operator-(const T& a) {
  return a.negated();
}
template <decimal_math::Exact T>
Decimal& operator+=(Decimal& a, const T& b) {
  return a = a + b;
}
template <decimal_math::Exact T>
Decimal& operator-=(Decimal& a, const T& b) {
  return a = a - b;
}
template <decimal_math::Exact T>
Decimal& operator*=(Decimal& a, const T& b) {
  return a = a * b;
}
template <std::integral Integer>
std::strong_ordering operator<=>(const Decimal& a, Integer b) {
  return a <=> Decimal{b, 0};
}
template <std::integral Integer>
bool operator==(const Decimal& a, Integer b) {
  return a == Decimal{b, 0};
}

namespace actor {

// Makes an exact Decimal from a literal such as 19.90_dec.
inline Decimal operator""_dec(const char* digits) {
  std::string plain{digits};
  std::erase(plain, '\'');
  return decimal_math::checked(Decimal::parse(plain));
}

// Returns the number with `places` decimal places. A half is rounded away from zero.
inline Decimal rounded(const Decimal& number, unsigned places) {
  if (number.scale() <= places) return decimal_math::checked(number.rescaled(places));
  Decimal::Units step = 1;
  for (unsigned place = places; place < number.scale(); ++place) step *= 10;
  const Decimal::Units half = number.is_negative() ? -step / 2 : step / 2;
  return {(number.units() + half) / step, places};
}

}  // namespace actor

}  // namespace mainstay
