// The service is a loop around step(). step() asks `link_` for the next Work, and starts each HTTP
// call and commit in it without waiting. Each result arrives as a message. Its handler reports the
// result to `link_` and calls step() again. `peer_` and `arbiter_` are the HTTP clients. The
// Pairing is the stored state of the two regions' relationship, and a Fault is a problem to show to
// an operator.
#include "actors/replicator/region_link.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include <caf/send.hpp>

#include "actors/kit/deadline.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/percent.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/replication/store/node_store.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::services {

namespace {

// The numbers that tell the two kinds of writes apart in the responses of Self::submit.
constexpr std::uint64_t merge_ticket = 1;
constexpr std::uint64_t upkeep_ticket = 2;

constexpr Millis merge_within{10'000};
constexpr Millis upkeep_within{5'000};
// The timeout for a request to the peer, in addition to the time for which the peer may hold a long
// poll.
constexpr Millis peer_responds_within{5'000};
constexpr Millis arbiter_responds_within{3'000};
constexpr Millis arbiter_status_every{60'000};
// The delay before the next step if the records cannot be read.
constexpr Millis view_again_after{100};

// Returns a callback that stores the result of an HTTP call in `message` and sends it to the
// service.
template <class Message>
auto result_sender(service::Self& self, Message message) {
  return [message, address = caf::actor_cast<caf::actor_addr>(&self)](RemoteResult result) mutable {
    message.result = std::make_shared<RemoteResult>(std::move(result));
    if (const auto to = caf::actor_cast<caf::actor>(address)) caf::anon_send(to, message);
  };
}

Result<region::ArbiterAnswer> arbiter_answer_of(const RemoteResult& result, bool was_read) {
  if (result.fault) return fail(Errc::unauthorized, result.fault->detail);
  // A missing record is normal. If the entire collection is missing, the following write reports
  // that.
  if (was_read && result.error && result.error->code == Errc::not_found)
    return region::ArbiterAnswer{};
  if (result.error) return Failure{*result.error};
  if (!was_read) return region::ArbiterAnswer{};
  region::ArbiterAnswer answer{0, result.reply.body};
  // The ETag is the record's version in quotes, so the parse skips the opening quote.
  if (const std::string_view tag = result.reply.headers.find("ETag").value_or(""); !tag.empty())
    std::from_chars(tag.data() + 1, tag.data() + tag.size(), answer.version);
  if (answer.version == 0) return fail(Errc::corrupt, "the arbiter's response has no valid ETag");
  return answer;
}

}  // namespace

Result<void> RegionLink::check(const json::Value& settings) {
  TRY(parse_region_settings(settings));
  return {};
}

RegionLink::RegionLink(service::Self& self)
    : self_{self},
      settings_{service::must(parse_region_settings(self.settings()))},
      cluster_id_{to_string(self.store().identity().cluster)},
      peer_{settings_.peer},
      link_{{peer_.endpoints(), settings_.arbiter.has_value()}} {
  if (settings_.arbiter) arbiter_.emplace(*settings_.arbiter);
}

caf::behavior RegionLink::make_behavior() {
  self_.set_timer("step", Millis{0});
  return {
      [this](const service::Timer&) { step(); },
      [this](const PageFetched& fetched) { on_page_fetched(fetched); },
      [this](const DutiesFetched& fetched) { on_duties_fetched(fetched); },
      [this](const ArbiterAnswered& answered) { on_arbiter_answered(answered); },
      [this](const ArbiterStatusFetched& fetched) { on_arbiter_status(fetched); },
      [this](const service::Submitted& submitted) { on_submitted(submitted); },
  };
}

void RegionLink::step() {
  auto work = decide();
  if (!work) return self_.set_timer("step", view_again_after);
  if (work->fetch) fetch(*work->fetch);
  if (work->fetch && work->wants_duties) fetch_duties(work->fetch->endpoint);
  if (work->merge) {
    records_in_merge_ = work->merged_records;
    self_.submit(merge_ticket, *std::move(work->merge), merge_within);
  }
  if (work->upkeep) self_.submit(upkeep_ticket, *std::move(work->upkeep), upkeep_within);
  if (work->arbiter) ask_arbiter(*work->arbiter);
  const auto delay = std::chrono::ceil<Millis>(work->wake_at - kit::now_of(self_));
  self_.set_timer("step", std::max(delay, Millis{1}));
}

Result<region::Work> RegionLink::decide() {
  TRY_ASSIGN(const auto view, self_.view());
  const cluster::Standing standing = self_.cluster().standing();
  const record::RegionFacts here{cluster_id_, standing.cluster_version, record::newest_version(),
                                 sys::millis_of(self_.wall())};
  region::Work work = link_.step(*view, here, kit::now_of(self_));
  if (work.upkeep) log_changes(*view);
  return work;
}

void RegionLink::log_changes(const record::StateReader& view) {
  const record::Pairing pairing = record::read_pairing(view);
  const std::string& peer = pairing.peer_name;
  region::Report report = region::read_report(view, pairing);
  const auto log_fault = [this, &peer](const std::optional<region::Fault>& fault,
                                       const std::string& otherwise) {
    if (!fault) return self_.log(LogLevel::info, otherwise);
    self_.log(needs_operator(fault->cause) ? LogLevel::error : LogLevel::warn,
              describe(*fault, peer).text + ". " + remedy_of(fault->cause, peer));
  };
  // An unreachable peer that is not known to exist has simply not joined yet.
  if (report.link && report.link->cause == region::Cause::unreachable &&
      !region::peer_exists(pairing))
    report.link->cause = region::Cause::not_joined;
  if (!has_same_cause(logged_.link, report.link))
    log_fault(report.link, "the link to region " + peer + " is up");
  if (!has_same_cause(logged_.arbiter, report.arbiter))
    log_fault(report.arbiter, "the problem with the arbiter has ended");
  // Despite its name, `taken_at` is not a time. It is the revision at which this region last took
  // over from the other region. The first call only records the value and logs nothing.
  if (logged_take_over_ && pairing.taken_at > *logged_take_over_)
    self_.log(LogLevel::warn, "this region has taken over from region " + peer);
  logged_ = report;
  logged_take_over_ = pairing.taken_at;
}

void RegionLink::fetch(const region::Fetch& wanted) {
  http::Call call;
  call.target =
      fmt::format("/v1/region/changes?after={}&pairing={}&bytes={}&wait_ms={}&after_ms={}",
                  wanted.request.after, percent_encode(wanted.request.pairing),
                  wanted.request.bytes, wanted.wait.count(), wanted.after_millis);
  peer_.send(wanted.endpoint, std::move(call), wanted.wait + peer_responds_within,
             result_sender(self_, PageFetched{wanted.ticket, nullptr}));
}

void RegionLink::fetch_duties(std::size_t endpoint) {
  peer_.send(endpoint, {http::Method::get, "/v1/region/duties"}, peer_responds_within,
             result_sender(self_, DutiesFetched{}));
}

void RegionLink::ask_arbiter(const region::ArbiterCall& wanted) {
  http::Call call;
  call.target = fmt::format("/v1/collections/{}/records/{}", settings_.arbiter_collection,
                            percent_encode(wanted.key));
  // An empty value means a read. A write requires that the record has the given version, or that it
  // does not exist if the version is 0.
  if (!wanted.value.empty()) {
    call.method = http::Method::put;
    call.body = Bytes{wanted.value};
    call.headers.emplace_back("Content-Type", "application/json");
    if (wanted.version == 0)
      call.headers.emplace_back("If-None-Match", "*");
    else
      call.headers.emplace_back("If-Match", fmt::format("\"{}\"", wanted.version));
  }
  arbiter_->send(arbiter_endpoint_, std::move(call), arbiter_responds_within,
                 result_sender(self_, ArbiterAnswered{wanted.value.empty(), nullptr}));
}

void RegionLink::on_page_fetched(const PageFetched& fetched) {
  RemoteResult& result = *fetched.result;
  peer_.note(result);
  if (result.fault || result.error) {
    link_.on_fetch_failed(fetched.ticket,
                          result.fault ? *result.fault : region::fault_of_peer(*result.error));
  } else {
    self_.count("pages_total", "Pages received from the other region", 1);
    self_.count("bytes_total", "Bytes received from the other region",
                static_cast<double>(result.reply.body.size()));
    link_.on_page(fetched.ticket, Bytes{std::move(result.reply.body)});
  }
  step();
}

// Stores the list of services and adapters that the peer runs. After a failure, the previous list
// is kept, because it shows what a lost peer was running.
void RegionLink::on_duties_fetched(const DutiesFetched& fetched) {
  const auto body = json::parse(fetched.result->reply.body);
  if (!body) return;
  if (auto duties = region::duties_in(*body)) link_.on_duties(*std::move(duties));
  step();
}

void RegionLink::on_arbiter_answered(const ArbiterAnswered& answered) {
  arbiter_->note(*answered.result);
  auto answer = arbiter_answer_of(*answered.result, answered.was_read);
  // After a failure, try the arbiter's next node. A failed write condition is a valid response.
  if (!answer && answer.error().code != Errc::precondition_failed)
    arbiter_endpoint_ = (arbiter_endpoint_ + 1) % arbiter_->endpoints();
  if (answer && kit::now_of(self_) >= arbiter_status_at_) fetch_arbiter_status();
  link_.on_arbiter(std::move(answer));
  step();
}

void RegionLink::fetch_arbiter_status() {
  arbiter_status_at_ = kit::now_of(self_) + arbiter_status_every;
  arbiter_->send(arbiter_endpoint_, {http::Method::get, "/v1/cluster"}, arbiter_responds_within,
                 result_sender(self_, ArbiterStatusFetched{}));
}

// After a failure, the previous expiry time is kept.
void RegionLink::on_arbiter_status(const ArbiterStatusFetched& fetched) {
  const auto status = json::parse(fetched.result->reply.body);
  if (!status) return;
  std::optional<WallTime> first;
  for (const char* field : {"api_certificate_expires", "peer_certificate_expires"})
    if (const auto expires = time_of(text_of(*status, field)))
      first = std::min(*expires, first.value_or(*expires));
  link_.on_arbiter_expiry(first ? sys::millis_of(*first) : 0);
}

void RegionLink::on_submitted(const service::Submitted& submitted) {
  if (submitted.ticket == upkeep_ticket) {
    link_.on_upkeep(submitted.outcome);
  } else {
    if (submitted.outcome && !submitted.outcome->refused)
      self_.count("records_total", "Record changes in the pages that were merged",
                  static_cast<double>(records_in_merge_));
    link_.on_merged(submitted.outcome);
  }
  step();
}

}  // namespace mainstay::services
