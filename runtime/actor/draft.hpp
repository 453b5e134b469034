// What turns have read and written before their commit. Each read becomes a condition of the
// command. A stale replica or a second runner can therefore waste time, but cannot commit a wrong
// result. Pure, and for one thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/record/declaration.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::actor {

// The node's replica. In this layer, the error not_ready always means that a turn must wait.
class Records {
 public:
  virtual ~Records() = default;
  // Never waits, and may be stale.
  virtual Result<record::Lookup> look_up(const std::string& collection, const std::string& key) = 0;
  // Waits until the replica has everything that was acknowledged before.
  virtual Result<void> catch_up() = 0;
  virtual Result<std::shared_ptr<const record::StateReader>> view() = 0;

  // Valid until the next call. Errors: not_ready, also if the collection does not exist.
  Result<const record::Declaration*> declaration(const std::string& collection);

 private:
  std::map<std::string, std::pair<record::Revision, record::Declaration>> parsed_;
};

// The draft of a batch, or of one turn on top of its batch. An empty value stands for no record.
class Draft {
 public:
  explicit Draft(Records& records, Draft* batch = nullptr)
      : records_{records}, batch_{batch}, stamp_{batch ? batch->stamp_ : HlcStamp{}} {}

  Records& records() { return records_; }
  Result<Bytes> get(const std::string& collection, const std::string& key);
  // Whether the record exists. Unlike get(), this adds no condition.
  Result<bool> peek(const std::string& collection, const std::string& key);
  Result<std::vector<std::pair<std::string, Bytes>>> list(const std::string& collection,
                                                          const std::string& prefix,
                                                          const std::string& after,
                                                          std::size_t limit);
  Result<Decimal> balance(const std::string& ledger, record::Dimensions at);
  void put(const std::string& collection, const std::string& key, std::string value);
  Result<void> remove(const std::string& collection, const std::string& key);
  Result<void> post(const std::string& ledger, const std::string& id, std::string entry);
  // The conditions stay, because a refusal also depends on what the turn has read.
  void discard_writes();

  // The newest stamp and revision among the records that were read.
  HlcStamp stamp() const { return stamp_; }
  record::Revision revision() const { return revision_; }
  // Errors: too_large, if a turn leaves no room in its command for its receipt or dead letter.
  Result<void> check_size() const;
  // Whether one command with this turn has the same result as two commands.
  bool can_absorb(const Draft& turn) const;
  void absorb(Draft&& turn);
  record::Command command() const;

 private:
  using Name = std::pair<std::string, std::string>;  // A collection, and a key or position in it.
  struct Read {
    Bytes value;
    record::Version version = 0;
  };
  struct Write {
    Bytes value;
    bool is_entry = false;
  };
  struct Movement {
    Decimal change;
    bool is_guarded = false;
  };

  // Looks in this draft, and then in its batch.
  template <class Value>
  const Value* find(std::map<Name, Value> Draft::*table, const Name& name) const;
  Result<Bytes> read(const Name& name);
  Result<std::shared_ptr<const record::StateReader>> current_view();
  Result<record::LedgerDeclaration> ledger_of(const std::string& name);
  bool hides_rejection(const Name& name, const Write& later) const;
  std::size_t conditions() const { return reads_.size() + balances_.size(); }
  std::size_t written_bytes() const;

  Records& records_;
  Draft* const batch_;
  std::map<Name, Read> reads_;
  std::map<Name, record::BalanceCheck> balances_;
  std::map<Name, Write> writes_;
  std::map<Name, Movement> movements_;
  std::size_t read_bytes_ = 0;
  HlcStamp stamp_;
  record::Revision revision_ = 0;
  bool has_caught_up_ = false;
};

}  // namespace mainstay::actor
