// judge() tests each row in three steps:
//
//   1. A signature line, such as "Prepared by: ____", is recognized by its labels.
//   2. A row of totals has a label such as "Subtotal", and its amounts equal the sums of the
//      records since the header or since an earlier total.
//   3. Any other row is a record, and is added to the running sums.
//
// A row is skipped only if several signs agree. With weaker evidence, it gets a `doubt`. These
// terms recur below:
//
//   amount       A field that parses as a number.
//   gap          An empty field in a column that all earlier records have filled.
//   group        The text beside a label's word, such as "A" in "Subtotal A".
//   clear word   A word such as "subtotal" or "grand total", which is unlikely in a record.
//   weak word    A word such as "total", which also occurs in the names of products.
#include "runtime/integration/text/report_rows.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <initializer_list>
#include <optional>
#include <utility>

#include "runtime/base/ascii.hpp"

namespace mainstay::text {

namespace {

using Words = std::initializer_list<std::string_view>;

constexpr std::size_t nested_totals_max = 64;
constexpr std::size_t report_label_bytes_max = 200;

// Each list is in lower case, with longer words before the words that they contain.
const Words subtotal_words{"subtotal", "sub-total", "sub total", "zwischensumme",
                           "小计",     "小計",      "汇总",      "集計"};
const Words sum_words{"grand total", "gesamtergebnis", "gesamtsumme", "合计数量", "合计金额",
                      "合计",        "共计",           "总计",        "合計",     "總計"};
// These words are weak evidence, because they also occur in the names of products and companies.
const Words weak_sum_words{"totals",    "total",         "endsumme", "summe",   "ergebnis",
                           "insgesamt", "gesamtgewicht", "gesamt",   "Übertrag"};
const Words signature_words{
    "制表",        "制单",         "填表",       "填报",        "编制",       "审核",
    "复核",        "审批",         "批准",       "核准",        "经办",       "负责人",
    "主管",        "仓管",         "保管",       "盘点人",      "签字",       "签名",
    "打印",        "备注",         "说明",       "注",          "製表",       "審核",
    "prepared by", "approved by",  "checked by", "reviewed by", "created by", "counted by",
    "printed",     "signed",       "signature",  "note",        "erstellt",   "geprüft",
    "freigegeben", "unterschrift", "发货人",     "收货人",      "领料人",     "检验员",
    "检验人",      "received by",  "issued by"};

// Normalizes a label to lower case and ASCII punctuation, and removes the spaces inside a label
// such as "小 计".
std::string plain_label(std::string_view field) {
  std::string label = lower(field.substr(0, report_label_bytes_max));
  const auto is_wide = [](char c) { return static_cast<unsigned char>(c) >= 0x80; };
  if (std::none_of(label.begin(), label.end(), is_wide)) return label;
  using Change = std::pair<std::string_view, std::string_view>;
  for (const auto& [from, to] :
       {Change{"：", ": "}, {"（", "("}, {"）", ")"}, {"\u3000", " "}, {" 计", "计"}})
    for (auto at = label.find(from); at != label.npos; at = label.find(from))
      label.replace(at, from.size(), to);
  return std::string{trimmed(label)};
}

// If the label starts or ends with one of `words`, returns the rest of the label. For the word
// "total", both "a total" and "total (a)" give "a", and "total" alone gives "".
std::optional<std::string_view> beside_word(std::string_view label, Words words) {
  constexpr std::string_view marks = " :()-*";
  label = trimmed(label, marks);
  for (const std::string_view word : words) {
    if (label == word) return std::string_view{};
    if (label.starts_with(word) && marks.find(label[word.size()]) != marks.npos)
      return trimmed(label.substr(word.size()), marks);
    if (!label.ends_with(word)) continue;
    const std::string_view rest = label.substr(0, label.size() - word.size());
    if (rest.back() == ' ' || !is_alphanumeric(word.front())) return trimmed(rest, marks);
  }
  return std::nullopt;
}

// Returns true if the label starts with a signature word. The word may have a short ending, as in
// "制表人" and "printed on".
bool is_signature_label(std::string_view label) {
  constexpr std::size_t ending_bytes_max = 6;
  return std::any_of(
      signature_words.begin(), signature_words.end(), [label](std::string_view word) {
        if (!label.starts_with(word)) return false;
        const std::string_view rest = label.substr(word.size());
        const std::string_view ending =
            rest.substr(0, rest.find_first_of(":_(")).substr(0, ending_bytes_max);
        const Words endings{"", " ", "s", " by", " on", " von", " am", "人", "员", "日期", "时间"};
        return std::find(endings.begin(), endings.end(), ending) != endings.end() ||
               rest.starts_with("人 ");
      });
}

// Parses the field as a number twice, with a decimal point and with a decimal comma. Returns
// nullopt if the field is not an amount.
std::optional<std::array<double, 2>> amount_in(std::string_view field) {
  if (!is_amount(field)) return std::nullopt;
  std::array<double, 2> values{};
  for (std::size_t i = 0; i < values.size(); ++i) {
    std::string number = field.find_first_of("-(") == field.npos ? "" : "-";
    for (const char c : field)
      if (is_digit(c) || c == (i == 0 ? '.' : ',')) number += is_digit(c) ? c : '.';
    std::from_chars(number.data(), number.data() + number.size(), values[i]);
  }
  return values;
}

bool has_amount(const std::vector<std::string>& fields) {
  return std::any_of(fields.begin(), fields.end(),
                     [](const std::string& field) { return amount_in(field).has_value(); });
}

// Returns true if the row contains only an end mark such as "以下空白" ("blank below"), or only the
// label of a total without amounts.
bool is_closing_row(const std::vector<std::string>& fields, std::size_t label) {
  if (fields.size() < 2 || std::count(fields.begin(), fields.end(), "") + 1 != std::ssize(fields))
    return false;
  const std::string text = plain_label(fields[label]);
  // The Chinese mark means "blank below".
  return beside_word(text, {"以下空白"}) == "" || beside_word(text, sum_words) == "" ||
         beside_word(text, subtotal_words) == "";
}

}  // namespace

ReportRows::ReportRows(std::size_t columns, bool has_groups)
    : has_groups_{has_groups}, previous_(columns), was_empty_(columns) {
  sums_.columns.resize(columns);
  starts_.push_back(sums_);
}

// Returns true if the row lacks a field that every earlier record has.
bool ReportRows::has_gap(const Fields& fields) const {
  for (std::size_t i = 0; i < previous_.size(); ++i)
    if (fields[i].empty() && !was_empty_[i]) return true;
  return false;
}

// Returns true if `name` identifies the group of the record above. The name "A" matches a field "A"
// of that record, or a code such as "A-1".
bool ReportRows::names_group(std::string_view name) const {
  return std::any_of(previous_.begin(), previous_.end(), [name](const std::string& field) {
    const std::string value = plain_label(field);
    return value == name ||
           (value.starts_with(name) && (is_digit(value[name.size()]) || value[name.size()] == '-'));
  });
}

// Returns true if the field is clearly the label of a total. A weak word such as "total" counts
// only together with the group of the record above.
bool ReportRows::names_subtotal(const std::string& field) const {
  const std::string label = plain_label(field);
  const auto group = beside_word(label, weak_sum_words);
  return beside_word(label, subtotal_words) || beside_word(label, sum_words) ||
         (group && !group->empty() && names_group(*group));
}

// Returns the number of records above that add up to the row's amounts, or 0. At least one amount
// must be such a sum, and each other amount must repeat the record above.
std::uint64_t ReportRows::records_summed(const Fields& fields) const {
  for (const Sums& start : starts_)
    // `mark` selects the decimal point (0) or the decimal comma (1).
    for (const std::size_t mark : {0U, 1U}) {
      // `any` is true if some amount in this row equals its column's sum over the records since the
      // point `start`. `all` stays true while no amount contradicts that. It starts as false if no
      // record follows `start`.
      bool any = false, all = start.records != sums_.records;
      for (std::size_t i = 0; all && i < previous_.size(); ++i) {
        const auto amount = amount_in(fields[i]);
        if (!amount) continue;
        const double total = sums_.columns[i][mark];
        const bool is_sum = std::abs(total - start.columns[i][mark] - (*amount)[mark]) <=
                            1e-6 + 1e-12 * std::abs(total);
        any = any || is_sum;
        all = is_sum || fields[i] == previous_[i];
      }
      if (any && all) return sums_.records - start.records;
    }
  return 0;
}

// Judges a row that has amounts and one label. A row whose label has no word for a total is a
// record. Any other row is skipped if all of the following hold:
//
//   summed         Its amounts are the sums of this many records above.
//   is_labelled    Its label marks it as a total.
//   is_confirmed   A further sign rules out a match by chance.
//
// If only some signs are present, the row gets a doubt. For example, two records "A | bolt | 10"
// and "A | nut | 20" are followed by one of these rows:
//
//   Subtotal A |      | 30    skipped
//   Subtotal A |      | 31    a doubt, because 31 is not a sum
//   A | Care Total    | 7     a record
RowVerdict ReportRows::judge_totals(const Fields& fields, std::size_t label) const {
  const std::string text = plain_label(fields[label]);
  auto group = beside_word(text, subtotal_words);
  const bool has_subtotal_word = group.has_value();
  if (!group) group = beside_word(text, sum_words);
  // A clear word such as "subtotal" is unlikely in a record, unlike a weak word such as "total".
  const bool is_clear = group.has_value();
  if (!group) group = beside_word(text, weak_sum_words);
  if (!group && is_totals_label(fields[label])) group = std::string_view{};
  if (!group) return {};
  const std::uint64_t summed = records_summed(fields);
  const bool gap = has_gap(fields), stands_out = gap || label == 0;
  // `gap` means that the row lacks a field that all earlier records have. `group` is the rest of
  // the label, such as "A" in "Subtotal A", and must match a field of the record above. A label
  // without a group must stand out instead, by a gap or by being in the first column.
  const bool is_named = group->empty() ? stands_out : names_group(*group);
  // The label also marks a total in two other cases. `gap` means that the row lacks a field that
  // all earlier records have, and `group` is the "A" in "Subtotal A".
  //
  //   - The label has a clear word such as "subtotal", and there is a gap or no group.
  //   - The file has had totals before, and there is a gap. For a label such as "Total Care",
  //     the amounts must then be the sums of more than one record.
  const bool is_labelled = is_named || (is_clear && (gap || group->empty())) ||
                           (has_subtotals_ && gap && (summed > 1 || !text.starts_with("total ")));
  // An ordinary record can equal the single record above by chance, so matching sums need further
  // evidence. An earlier total in the file or a word for "subtotal" is enough. Otherwise it depends
  // on whether the row lacks a usual field (`gap`), and whether the label names a group, like "A"
  // in "Total A":
  //
  //   - No group: several records must be summed, and there must be a gap or a clear total word.
  //   - A group: there must be a gap, or several summed records and a label in the first column.
  const bool is_confirmed =
      has_subtotals_ || has_subtotal_word ||
      (group->empty() ? summed > 1 && (gap || is_clear) : gap || (summed > 1 && stands_out));
  if (summed != 0 && is_labelled && is_confirmed) return {true};
  // The row is not skipped, but may get a warning (`doubt`). If its amounts are sums of the records
  // above, weak evidence from the label is enough for the warning. Otherwise, the row must also
  // lack a usual field, or have its label in the first column.
  const bool is_suspect =
      summed != 0
          ? is_clear || is_named || (stands_out && (summed > 1 || has_subtotals_))
          : (is_clear && stands_out) || (is_named && (gap || (stands_out && !group->empty())));
  if (!is_suspect && !(gap && label == 0)) return {};
  return {false, "looks like a row of totals ('" + fields[label] + "'), but " +
                     (summed == 0 ? "its numbers are not the sums of the rows above"
                                  : "it could also be a record")};
}

// A signature line consists of labels such as "Approved by:", each of which may be followed by its
// value. `signatures` counts the fields with a signature word, and `values` the fields that belong
// to no label. The row is skipped only if it has no such field.
RowVerdict ReportRows::judge_signature(const Fields& fields, bool is_set_apart) const {
  std::optional<std::size_t> first;
  std::size_t signatures = 0, values = 0;
  bool awaits_value = false;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (fields[i].empty()) continue;
    const std::string label = plain_label(fields[i]);
    const bool is_signature = is_signature_label(label);
    // A field is a label if it has a colon or ends in a blank to fill in. The field after a label
    // that ends in a colon is that label's value.
    const bool is_label = label.ends_with(':') ||
                          label.find(is_signature ? ":" : ": ") != label.npos ||
                          label.ends_with("__");
    if (!first && !is_label && !is_signature) return {};
    first = first.value_or(i);
    signatures += is_signature ? 1 : 0;
    if (!is_label && !awaits_value) ++values;
    awaits_value = label.ends_with(':');
  }
  if (!first || *first >= previous_.size()) return {};
  if (plain_label(previous_[*first]).find(':') != std::string::npos)
    return {};  // The records have a colon in this column too.
  // A row that starts with empty fields may continue the record above, for example with its note.
  if (*first != 0 && has_groups_ && signatures < 2 && !is_set_apart) return {};
  const bool lacks_amounts = !has_amount(fields) && has_amount(previous_);
  const bool gap = has_gap(fields);
  // The row is skipped if it has only labels and their values, at least one signature word, and
  // either a second such word or a layout that differs from the records.
  if (values == 0 && signatures != 0 && (gap || lacks_amounts || signatures > 1)) return {true};
  // The row gets a warning (a doubt) only if it lacks the records' amounts, or if it follows an
  // empty line and lacks a field that all records have. A row with unlabelled values also needs a
  // word such as "approved by".
  if ((!lacks_amounts && !(gap && is_set_apart)) || (values != 0 && signatures == 0)) return {};
  return {false, "looks like a signature line or a note ('" + fields[*first] +
                     "'), but it could also be a record"};
}

void ReportRows::Sums::add(const Fields& fields) {
  ++records;
  for (std::size_t i = 0; i < columns.size(); ++i)
    if (const auto amount = amount_in(fields[i]))
      for (const std::size_t mark : {0U, 1U}) columns[i][mark] += (*amount)[mark];
}

// Adds a point from which a later total may be summed. The first point, the header, is never
// dropped.
void ReportRows::add_start(const Sums& start) {
  if (starts_.size() > nested_totals_max) starts_.erase(starts_.begin() + 1);
  starts_.push_back(start);
}

void ReportRows::add_record(Fields fields) {
  sums_.add(fields);
  for (std::size_t i = 0; i < previous_.size(); ++i) {
    if (fields[i].empty())
      was_empty_[i] = true;
    else
      previous_[i] = std::move(fields[i]);
  }
}

RowVerdict ReportRows::judge(const TableRow& row) {
  if (row.is_note) return {true};
  Fields fields = row.fields;
  fields.resize(std::max(fields.size(), previous_.size()));
  // An empty line precedes the row if its line number skips one. `line_` then moves to the row's
  // last line, because a field can contain line breaks.
  const bool is_set_apart = row.line > line_ + 1;
  line_ = row.line;
  for (const std::string& field : fields)
    line_ += static_cast<std::uint64_t>(std::count(field.begin(), field.end(), '\n'));
  for (const std::size_t column : row.ignored) fields[column].clear();
  RowVerdict verdict = judge_signature(fields, is_set_apart);
  if (verdict.is_skipped || !verdict.doubt.empty()) return verdict;
  // Apart from its label, a row of totals contains no text that differs from the record above.
  // `texts` counts the fields with such text, up to 2. If there is exactly one, `label` is its
  // column.
  std::size_t label = 0, texts = 0;
  for (std::size_t i = 0; i < previous_.size() && texts < 2; ++i) {
    if (trimmed(fields[i], "-/").empty() || fields[i] == previous_[i] || amount_in(fields[i]))
      continue;
    label = i;
    ++texts;
  }
  if (texts == 1 && has_amount(fields))
    verdict = judge_totals(fields, label);
  else if (texts == 1 && is_closing_row(fields, label))
    verdict.is_skipped = true;
  else if (texts > 1 && names_subtotal(fields.front()) &&
           (has_gap(fields) || records_summed(fields) > 1))
    verdict.doubt =
        "looks like a row of totals ('" + fields.front() + "'), but it also has other text";
  if (!verdict.is_skipped && verdict.doubt.empty()) {
    add_record(std::move(fields));
    return verdict;
  }
  // The row is a total or may be one, so the next total may cover only the records after it.
  has_subtotals_ = has_subtotals_ || verdict.is_skipped;
  add_start(sums_);
  return verdict;
}

}  // namespace mainstay::text
