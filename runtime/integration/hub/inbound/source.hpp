// The worker that brings a counterpart's messages in: fetches a page, makes records of it, and
// commits inbox rows, records and position together, so that a message takes effect once however
// often it is fetched. What cannot be taken parks as a dead letter, and the rest goes on (R2-R9 of
// docs/integration/hub.md). Also carries out what people ask for: replays and backfills.
//
// Passive: step() does one piece of work and returns. One thread.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/cluster/port.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/exchange_files.hpp"
#include "runtime/integration/hub/heartbeat.hpp"
#include "runtime/integration/hub/inbound/intake.hpp"
#include "runtime/integration/hub/inbound/past_messages.hpp"
#include "runtime/integration/hub/pacing.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/tenure.hpp"

namespace mainstay::integration {

class Review;

class Source {
 public:
  // All must outlive it. REQUIRES: the definition has a source. `has_version_five` says whether the
  // cluster may store the rows of that version now (way_down.hpp).
  Source(const AdapterDefinition& definition, Tenure tenure, Adapter& adapter, cluster::Port& port,
         Random& random, std::function<bool()> has_version_five = {});
  ~Source();

  // Errors: the cluster could not be asked, or an outcome is unknown: make a new Source, which goes
  // on from what is committed. Failures of the counterpart are no errors here: they end in pause().
  Result<Step> step();
  // After an idle step: how long to wait before the next, unless something changed.
  Millis pause() const { return pause_; }
  const SourceCounts& counts() const { return intake_.counts(); }
  // Why the counterpart could not be read the last time; "" when it could.
  const std::string& trouble() const { return trouble_; }

 private:
  struct Reviews;

  Result<Step> load();
  void look_for_reviews(const record::StateReader& view);
  Review* current_review();
  Result<Step> read_on();
  Result<Step> leave_out_old_rows(CommandRow& sweep, std::vector<RawMessage>& messages);
  Result<void> tell_truncated();
  void acknowledge();
  Result<Step> fetch();
  Step wait_for_news();
  Result<Step> look_for_requests();
  Result<Page> read_past(const CommandRow& command, const Range& range);
  Result<Step> backfill();
  Result<std::vector<Incoming>> incoming_of(std::vector<RawMessage> messages,
                                            const CommandRow* command);
  Result<Step> remember(const Memory& memory);
  Result<Step> learn_archive();
  Result<Step> go_on_sweeping(const std::string& type, const Error* failed);
  Result<Step> finish_backfill(std::string state, std::string detail);
  Result<Step> trim();
  void counterpart_failed(const Error& error);
  Result<Step> tell_trouble();

  const AdapterDefinition& definition_;
  const Tenure tenure_;
  Adapter& adapter_;
  cluster::Port& port_;
  ExchangeFiles* const files_;  // of the adapter, or null
  Intake intake_;
  // Rows that are forgotten in time, and how far each collection is looked through.
  struct Trim {
    const char* collection;
    std::string prefix, trimmed_to;
  };
  std::array<Trim, 3> trims_;
  Backoff backoff_;
  bool loaded_ = false;
  std::string position_;
  bool acknowledged_ = true;
  std::string unacknowledged_;  // why the last one failed; "": it did not
  Millis pause_{};
  std::string trouble_;
  PathRow path_;  // as committed
  MonotonicTime next_heartbeat_{};
  MonotonicTime next_fetch_{};
  MonotonicTime rested_{};  // one that failed is not asked before, whatever it tells
  MonotonicTime next_look_{};
  MonotonicTime next_trim_{};
  std::optional<CommandRow> backfill_;
  bool backfill_next_ = false;
  bool has_caught_up_ = false;  // The last fetch left nothing to read.
  Memory memory_;
  ReturnWatch return_watch_;
  const std::function<bool()> has_version_five_;
  const std::unique_ptr<Reviews> reviews_;
  std::uint64_t catch_ups_ = 0;
};

}  // namespace mainstay::integration
