#include "bench/load/values.hpp"

#include <array>
#include <chrono>
#include <iterator>
#include <string_view>

#include <fmt/format.h>

namespace mainstay::bench {

namespace {

constexpr std::size_t order_line_bytes_max = 160;

constexpr std::array<std::string_view, 4> order_states{"open", "picked", "packed", "shipped"};
constexpr std::array<std::string_view, 6> article_names{"Hex bolt M8", "Ball bearing", "Drive belt",
                                                        "六角螺母",    "Gasket ring",  "伺服电机"};

void append_order_line(std::string& value, Random& random) {
  fmt::format_to(
      std::back_inserter(value),
      R"({{"item":"P-{:06}","name":"{}","quantity":{},"price":"{}.{:02}","lot":"L{:08x}","bin":"A-{:02}-{:02}"}})",
      random.between(0, 999'999), article_names.at(random.between(0, article_names.size() - 1)),
      random.between(1, 500), random.between(0, 999), random.between(0, 99),
      random.between(0, 0xffff'ffff), random.between(1, 40), random.between(1, 12));
}

}  // namespace

void vary_letters(std::string& value, std::size_t bytes, Random& random) {
  value.resize(bytes, 'v');
  // Vary one letter in 64, so that the value is not a single repeated byte.
  for (std::size_t i = 0; i + 8 <= value.size(); i += 64)
    value[i] = static_cast<char>('a' + random.between(0, 25));
}

void write_order(std::string& value, std::size_t bytes, Random& random) {
  value.clear();
  fmt::format_to(
      std::back_inserter(value),
      R"({{"number":"SO-{:09}","customer":"C-{:05}","state":"{}","due":"2027-{:02}-{:02}","currency":"CNY","lines":[)",
      random.between(0, 999'999'999), random.between(0, 99'999),
      order_states.at(random.between(0, order_states.size() - 1)), random.between(1, 12),
      random.between(1, 28));
  while (value.size() + order_line_bytes_max < bytes) {
    if (value.back() == '}') value += ',';
    append_order_line(value, random);
  }
  value += R"(],"note":")";
  while (value.size() + 2 < bytes) value += static_cast<char>('a' + random.between(0, 25));
  value += R"("})";
}

std::string idempotency_key(bool ordered, Random& random) {
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  const std::uint64_t front =
      ordered ? static_cast<std::uint64_t>(now.count()) : random.next() >> 16U;
  return fmt::format("{:012x}{:04x}{:016x}", front, random.next() >> 48U, random.next());
}

}  // namespace mainstay::bench
