#include "runtime/tool/restore/restore_tokens.hpp"

#include <fmt/format.h>

#include "runtime/api/access.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::tool {

namespace {

// The doctor does not ask anybody to renew or revoke a token that is valid for less than a day.
constexpr std::chrono::hours spare_token_lifetime{12};

record::Action token_write(const std::string& id, std::string row) {
  return {record::ActionKind::put, record::system_collection::tokens, id, Bytes{std::move(row)}};
}

json::Value stored_token(const record::StateReader& view, const std::string& id) {
  return record::find_value(view, record::system_collection::tokens, id).value_or(json::Value{});
}

bool has_expired(const Run& run, const json::Value& token) {
  const auto expires = mainstay::time_of(text_of(token, "expires"));
  return expires && *expires <= run.world.clock.wall();
}

// A person whose session is lost signs in again.
bool is_admin_token(const json::Value& token) {
  return text_of(token, "role") == "admin" && token.find("subject") == nullptr;
}

// A repeated revocation counts too, because it may be the mistake that the restore is to undo.
bool loses_admin_token(const record::StateReader& restored, const backup::UndoneLog& log) {
  const auto was_admin = [&restored](const std::string& id) {
    return is_admin_token(stored_token(restored, id));
  };
  return std::ranges::any_of(log.revoked_tokens, was_admin) ||
         std::ranges::any_of(log.new_tokens,
                             [](const auto& one) { return is_admin_token(one.second); });
}

// Adds the writes that let the operator in, if the restore would otherwise lock them out.
void add_way_in(const Run& run, const config::Config& config, const record::StateReader& restored,
                const backup::UndoneLog& log, std::vector<record::Action>& writes) {
  if (!config.auth_enabled || !loses_admin_token(restored, log)) return;
  const std::string own = find_context(run.flags, run.world.environment).value_or(Context{}).token;
  const std::string id{api::token_id_of(own).value_or("")}, hash = api::hash_of_token(own);
  if (hash == config.auth_bootstrap_token_hash) return;
  const auto newer = log.new_tokens.find(id);
  const json::Value row = newer != log.new_tokens.end() ? newer->second
                          : id.empty() || log.revoked_tokens.contains(id)
                              ? json::Value{}
                              : stored_token(restored, id);
  if (text_of(row, "hash") != hash || !is_admin_token(row) || has_expired(run, row)) {
    writes.push_back(issue_spare_token(run));
  } else if (newer != log.new_tokens.end()) {
    writes.push_back(token_write(id, json::to_text(row)));
    print_notice(run, "your token " + id + " is newer than the restore point, and stays valid");
  }
}

}  // namespace

record::Action issue_spare_token(const Run& run) {
  const std::string secret = new_token(run);
  const WallTime now = run.world.clock.wall();
  api::TokenRecord token;
  token.name = "restore";
  token.hash = api::hash_of_token(secret);
  token.role = api::Role::admin;
  token.created = mainstay::time_text(now);
  const std::string expires = mainstay::time_text(now + spare_token_lifetime);
  token.expires = expires;
  print_notice(run, fmt::format("tokens that were created or revoked after the restore point do "
                                "not work. If your admin token is among them, create a new one "
                                "before {} with this token, which is shown only once: {}",
                                expires, secret));
  return token_write(std::string{api::token_id_of(secret).value_or("")}, to_json(token));
}

Result<std::vector<record::Action>> correct_tokens(const Run& run, const config::Config& config,
                                                   const record::StateReader& restored,
                                                   const backup::UndoneLog& log,
                                                   const backup::RestorePlan* plan) {
  // An earlier release may restore other nodes with such a plan, and would not make these writes.
  const bool may_write = plan == nullptr || plan->spare_token.has_value();
  std::vector<record::Action> writes;
  for (const std::string& id : log.revoked_tokens) {
    if (may_write)
      writes.push_back({record::ActionKind::remove, record::system_collection::tokens, id, {}});
    if (has_expired(run, stored_token(restored, id))) continue;
    if (!may_write)
      return fail(Errc::precondition_failed,
                  "token " + id +
                      " was revoked after the restore point, and this plan would make it valid "
                      "again. Nothing was restored. Create a new plan with `mainstay restore "
                      "plan`, and restore all nodes with that plan");
    print_notice(run, "token " + id + " was revoked after the restore point, and stays revoked");
  }
  if (plan == nullptr)
    add_way_in(run, config, restored, log, writes);
  else if (plan->spare_token && loses_admin_token(restored, log))
    writes.push_back(token_write(plan->spare_token->id, plan->spare_token->row));
  return writes;
}

}  // namespace mainstay::tool
