// Implements `mainstay token`, `whoami` and `audit`, which manage API tokens and show the audit
// log. A "subject" is the stable identifier of a person who signs in with OpenID Connect. Each
// sign-in creates a "session", which is a token with the field `subject`. A token that such a
// person creates has the field `creator_subject`.
#include <algorithm>
#include <map>
#include <ostream>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

constexpr std::size_t id_size = 8;       // A token has the form mst_<id>_<secret>.
constexpr std::size_t secret_size = 43;  // This is the length of 32 bytes in base64url.

struct TokenOptions {
  std::string name, role = "reader", expires, id, operation, user;
  std::vector<std::string> collections, read, calls;
  bool audit = false;
  std::uint64_t limit = 50;
};

Result<int> create(Run& run, const TokenOptions& options) {
  json::Value body =
      json::Value::object({{"name", text(options.name)}, {"role", text(options.role)}});
  for (const auto& [field, names] :
       {std::pair{"collections", options.collections}, std::pair{"read", options.read},
        std::pair{"calls", options.calls}}) {
    json::Array grants;
    for (const std::string& name : names) grants.push_back(text(name));
    if (!grants.empty()) body.set(field, json::Value::array(std::move(grants)));
  }
  if (options.audit) body.set("audit", json::Value::boolean(true));
  if (!options.expires.empty()) body.set("expires", text(options.expires));
  if (run.plan) return print_plan(run, "create a token: " + json::to_text(body));
  TRY_ASSIGN(const http::Reply reply,
             send_write(run, {http::Method::post, "/v1/tokens", json::to_text(body),
                              "application/json", options.operation}));
  TRY_ASSIGN(const json::Value made, object_of(reply));
  if (!run.json)
    run.world.err << "token " << text_of(made, "id") << ", " << text_of(made, "role")
                  << ". Save it now, because it is shown only once:\n";
  return print(run, made, text_of(made, "token"));
}

Result<json::Array> all_tokens(Run& run) {
  json::Array tokens;
  TRY(each_item(run, "/v1/tokens?limit=1000", "tokens", "", [&](const json::Value& token) {
    tokens.push_back(token);
    return true;
  }));
  return tokens;
}

Result<int> list_tokens(Run& run) {
  TRY_ASSIGN(const json::Array tokens, all_tokens(run));
  std::vector<Column> columns{{"ID", "id"},           {"NAME", "name"},
                              {"ROLE", "role"},       {"COLLECTIONS", "collections"},
                              {"CREATED", "created"}, {"EXPIRES", "expires"}};
  // These columns appear only if some token has the field, so that the table stays unchanged for
  // existing scripts.
  for (const auto& extra : {std::pair{"READ", "read"},
                            {"AUDIT", "audit"},
                            {"SUBJECT", "subject"},
                            {"CALLS", "calls"},
                            {"CREATOR", "creator_subject"}})
    if (std::ranges::any_of(
            tokens, [&](const json::Value& one) { return one.find(extra.second) != nullptr; }))
      columns.push_back({extra.first, extra.second});
  return print_rows(run, tokens, columns);
}

// Returns the ID of the creating token by the ID of the created one, also for revoked tokens. The
// audit target of a creation has the form "ID (NAME, ROLE)". The result lacks the entries that have
// expired or cannot be read.
std::map<std::string, std::string> creators_in_audit(Run& run) {
  std::map<std::string, std::string> creators;
  const auto note = [&creators](const json::Value& entry) {
    if (text_of(entry, "what") == "make token")
      creators[text_of(entry, "target").substr(0, id_size)] = text_of(entry, "token");
    return true;
  };
  static_cast<void>(
      each_item(run, "/v1/audit?limit=1000&search=make%20token", "entries", "", note));
  return creators;
}

// Returns the tokens that `admin` has created, directly or through other tokens. If the audit log
// does not name a token's creator, the name in `created_by` decides, which may not be unique.
json::Array tokens_created_by(Run& run, const json::Value& admin, const json::Array& tokens) {
  const auto creators = creators_in_audit(run);
  std::set<std::string> ids{text_of(admin, "id")};
  std::set<std::string> names{
      text_of(admin, admin.find("subject") != nullptr ? "subject" : "name")};
  json::Array created;
  // Each round follows the chains of creators further, until it finds no new token.
  for (std::size_t known = 0; known != ids.size() + names.size();) {
    known = ids.size() + names.size();
    for (const auto& [id, creator] : creators)
      if (ids.contains(creator)) ids.insert(id);
    created.clear();
    for (const json::Value& token : tokens) {
      const std::string id = text_of(token, "id");
      const bool is_created =
          creators.contains(id) ? ids.contains(id) : names.contains(text_of(token, "created_by"));
      if (!is_created || id == text_of(admin, "id")) continue;
      ids.insert(id);
      names.insert(text_of(token, "name"));
      created.push_back(token);
    }
  }
  return created;
}

Result<int> remove(Run& run, const TokenOptions& options) {
  if (run.plan)
    return print_plan(run,
                      "revoke token " + options.id + ", so that requests with it are rejected");
  TRY_ASSIGN(
      const http::Reply reply,
      send_write(run, {http::Method::remove, "/v1/tokens/" + http::percent_encode(options.id), "",
                       "", options.operation}));
  TRY_ASSIGN(const json::Value result, object_of(reply));
  return print(run, result, "deleted token " + options.id);
}

// Revokes one token. The tokens that it has created stay valid, because applications may use them.
// They are listed afterwards, when it can create no more. A token that revokes itself cannot read
// them then, so they are also looked up before.
Result<int> revoke_one(Run& run, const TokenOptions& options) {
  const json::Array before = all_tokens(run).value_or(json::Array{});
  const auto own = std::ranges::find(before, options.id,
                                     [](const json::Value& token) { return text_of(token, "id"); });
  if (own == before.end() || text_of(*own, "role") != "admin") return remove(run, options);
  json::Array created = tokens_created_by(run, *own, before);
  TRY_ASSIGN(const int code, remove(run, options));
  if (const auto after = all_tokens(run)) created = tokens_created_by(run, *own, *after);
  for (const json::Value& token : created)
    print_notice(
        run,
        fmt::format("token {} has created the token {} ({}, {}) at {}, which stays valid",
                    options.id, text_of(token, "id"), json::to_text(text(text_of(token, "name"))),
                    text_of(token, "role"), text_of(token, "created")));
  return code;
}

// Returns true if `name` is `user` or ends in " (<user>)", in any letter case.
bool names_user(const std::string& name, const std::string& user) {
  return lower(name) == lower(user) || lower(name).ends_with(" (" + lower(user) + ")");
}

// Returns the subjects (stable OpenID Connect identifiers) of the people who have signed in under
// this name. The audit target of a sign-in has the form "ID (ROLE, subject SUBJECT)".
Result<std::set<std::string>> subjects_in_audit(Run& run, const std::string& user) {
  const std::string lead = ", subject ";
  std::set<std::string> subjects;
  TRY(each_item(run, "/v1/audit?limit=1000", "entries", "", [&](const json::Value& entry) {
    const std::string target = text_of(entry, "target");
    if (const std::size_t at = target.find(lead); at != target.npos &&
                                                  text_of(entry, "what") == "sign in" &&
                                                  names_user(text_of(entry, "who"), user))
      subjects.insert(target.substr(at + lead.size(), target.size() - at - lead.size() - 1));
    return true;
  }));
  return subjects;
}

// Resolves `user`, which is a person's name or subject, to the subject. A subject is the person's
// stable OpenID Connect identifier. After the person's last session has ended, only the audit log
// still links the name to the subject.
Result<std::string> subject_of_user(Run& run, const json::Array& tokens, const std::string& user) {
  std::set<std::string> subjects;
  for (const json::Value& token : tokens) {
    const std::string subject = text_of(token, "subject");
    if (subject == user || text_of(token, "creator_subject") == user) return user;
    if (!subject.empty() && names_user(text_of(token, "name"), user)) subjects.insert(subject);
  }
  TRY_ASSIGN(const std::set<std::string> earlier, subjects_in_audit(run, user));
  for (const json::Value& token : tokens)
    for (const char* field : {"subject", "creator_subject"})
      if (earlier.contains(text_of(token, field))) subjects.insert(text_of(token, field));
  if (subjects.size() == 1) return *subjects.begin();
  const std::string advice =
      "'. Use the person's subject, which `mainstay token list` shows under SUBJECT or CREATOR";
  if (subjects.empty())
    return fail(Errc::not_found, "no session or token belongs to '" + user + advice);
  return fail(Errc::conflict, fmt::format("several people have the name '{}{}: {}", user, advice,
                                          fmt::join(subjects, ", ")));
}

// Warns about tokens that have the person's name but were created by somebody else. They are not
// revoked, because only the name links them to the person.
void warn_of_named_tokens(Run& run, const json::Array& tokens, const std::string& user,
                          const std::string& subject) {
  for (const json::Value& token : tokens) {
    const std::string name = text_of(token, "name");
    // Returns true if one of the person's sessions has this token's name.
    const auto has_name = [&](const json::Value& session) {
      return text_of(session, "subject") == subject && names_user(text_of(session, "name"), name);
    };
    if (token.find("subject") != nullptr ||
        (!subject.empty() && text_of(token, "creator_subject") == subject))
      continue;
    if (names_user(name, user) || (!subject.empty() && std::ranges::any_of(tokens, has_name)))
      run.world.err << fmt::format(
          "warning: the token '{}' stays valid, because this person did not create it. If it is "
          "theirs, run `mainstay token revoke {}`\n",
          name, text_of(token, "id"));
  }
}

Result<int> revoke_tokens(Run& run, TokenOptions options) {
  if (options.user.empty() == options.id.empty())
    return fail(Errc::invalid_argument, "give either the ID of a token or --user");
  if (options.user.empty()) return revoke_one(run, options);
  if (!options.operation.empty())
    return fail(Errc::invalid_argument,
                "--operation cannot be used with --user, because each token is one write");
  TRY_ASSIGN(const json::Array tokens, all_tokens(run));
  auto found = subject_of_user(run, tokens, options.user);
  warn_of_named_tokens(run, tokens, options.user, found.value_or(""));
  TRY_ASSIGN(const std::string subject, std::move(found));
  // The sessions are revoked first, because they could create more tokens. The list is then read
  // again, to find all tokens that the person has created.
  for (const char* field : {"subject", "creator_subject"}) {
    TRY_ASSIGN(const json::Array left, all_tokens(run));
    for (const json::Value& token : left) {
      if (text_of(token, field) != subject) continue;
      options.id = text_of(token, "id");
      if (auto removed = remove(run, options); !removed && removed.error().code != Errc::not_found)
        return removed;
    }
  }
  return 0;
}

// Returns `size` random characters from `alphabet`. The alphabet's size must be a power of two, so
// that all characters are equally likely.
std::string draw(Random& random, std::string_view alphabet, std::size_t size) {
  std::string drawn;
  while (drawn.size() < size) drawn += alphabet[random.next() % alphabet.size()];
  return drawn;
}

Result<int> bootstrap(Run& run) {
  const std::string token = new_token(run);
  const std::string hash = "sha256:" + tls::sha256_hex(token);
  const json::Value document =
      json::Value::object({{"token", text(token)}, {"bootstrap_token_hash", text(hash)}});
  return print(run, document,
               "token (role admin; keep it, it is shown this once):\n  " + token +
                   "\nfor the configuration of every node:\n  [auth]\n  bootstrap_token_hash = \"" +
                   hash + "\"");
}

// Returns up to `options.limit` audit entries, newest first. The field "id" is renamed to "key",
// which is its name in the output of --json.
Result<json::Array> newest_audit_entries(Run& run, const TokenOptions& options) {
  json::Array entries;
  const std::size_t page = std::clamp<std::size_t>(options.limit, 1, limits::list_records_max);
  const auto take = [&](json::Value entry) {
    for (auto& [name, member] : entry.members())
      if (name == "id") name = "key";
    if (options.limit > 0) entries.push_back(std::move(entry));
    return entries.size() < options.limit;
  };
  TRY(each_item(run, "/v1/audit?limit=" + std::to_string(page), "entries", "", take));
  return entries;
}

Result<int> show_whoami(Run& run) {
  TRY_ASSIGN(const json::Value identity, run.get("/v1/identity"));
  std::string collections;
  for (const json::Value& name : items_at(identity, "collections"))
    collections += (collections.empty() ? "" : ", ") + cell_of(&name);
  for (const json::Value& name : items_at(identity, "read"))
    collections += (collections.empty() ? "" : ", ") + cell_of(&name) + " (read only)";
  if (collections.empty())
    // An empty list grants no collection, and a missing list grants all.
    collections =
        json::find(identity, "collections", json::Type::array) != nullptr ? "none" : "all";
  if (flag_at(identity, "audit")) collections += ", and the audit log";
  const std::string expires = text_of(identity, "expires");
  std::string table = table_text({{"name", text_of(identity, "name")},
                                  {"role", text_of(identity, "role")},
                                  {"collections", collections},
                                  {"expires", expires.empty() ? "never" : expires}});
  for (const json::Value& grant : items_at(identity, "calls"))
    table += "may call     " + cell_of(&grant) + "\n";
  table.pop_back();
  return print(run, identity, table);
}

Result<int> audit(Run& run, const TokenOptions& options) {
  TRY_ASSIGN(json::Array entries, newest_audit_entries(run, options));
  for (json::Value& entry : entries)
    if (const std::string name = text_of(entry, "name"); !name.empty() && !run.json)
      entry.set("target", text(text_of(entry, "target") + " (" + name + ")"));
  return print_rows(run, entries,
                    {{"WHEN", "time"},
                     {"WHO", "who"},
                     {"WHAT", "what"},
                     {"TARGET", "target"},
                     {"OUTCOME", "outcome"},
                     {"FROM", "from"}});
}

}  // namespace

std::string new_token(const Run& run) {
  return "mst_" + draw(run.world.random, "abcdefghijklmnopqrstuvwxyz234567", id_size) + "_" +
         draw(run.world.random, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_",
              secret_size);
}

void add_token_commands(CLI::App& app, Run& run) {
  const auto options = std::make_shared<TokenOptions>();
  CLI::App* token = add_group(app, "token", "Create, list and revoke API tokens.");

  CLI::App* create_command =
      token->add_subcommand("create", "Create an API token. The token is shown only once.");
  create_command
      ->add_option("name", options->name, "Name of the token's owner. It appears in the audit log.")
      ->required();
  create_command
      ->add_option("--role", options->role,
                   "Role that determines the token's permissions. The role `region` is only for "
                   "replication between two regions.")
      ->check(CLI::IsMember({"reader", "writer", "operator", "admin", "region"}))
      ->capture_default_str();
  create_command
      ->add_option("--collection", options->collections,
                   "Collection that the token may access, or a name pattern such as `wms-*`. "
                   "Repeat the option to allow several. Default: all collections.")
      ->allow_extra_args(false);
  create_command
      ->add_option(
          "--read", options->read,
          "Collection or name pattern that the token may only read. Repeat the option to allow "
          "several. The token can then change only the collections given with `--collection`.")
      ->allow_extra_args(false);
  create_command
      ->add_option("--call", options->calls,
                   "Method of an actor that the token may call, such as `order/place` or "
                   "`order/*`. Repeat the option to allow several. The token then has only the "
                   "collections given with `--collection` or `--read`.")
      ->allow_extra_args(false);
  create_command->add_flag("--audit", options->audit,
                           "Let the token read the audit log, even without the operator role.");
  create_command->add_option("--expires", options->expires,
                             "Time at which the token expires, such as 2036-01-01T00:00:00Z. By "
                             "default, the token never expires.");
  add_operation(run, create_command, options->operation);
  on(run, create_command, [&run, options] { return create(run, *options); });

  on(run, token->add_subcommand("list", "List the tokens, without their secrets."),
     [&run] { return list_tokens(run); });

  CLI::App* delete_command =
      token->add_subcommand("revoke", "Revoke a token, and list the tokens that it created.")
          ->alias("delete");
  delete_command->add_option("id", options->id, "ID of the token, as shown by `token list`.");
  delete_command->add_option("--user", options->user,
                             "Revoke all sessions of this person, and the tokens that they "
                             "created. Give the name or subject that `token list` shows.");
  add_operation(run, delete_command, options->operation);
  on(run, delete_command, [&run, options] { return revoke_tokens(run, *options); });

  on(run,
     token->add_subcommand(
         "bootstrap",
         "Generate the first admin token of a new cluster. The command also prints the token's "
         "hash, which you put in the node setting `auth.bootstrap_token_hash`."),
     [&run] { return bootstrap(run); });

  on(run,
     app.add_subcommand("whoami",
                        "Show your token's name and role, and the collections that it may access."),
     [&run] { return show_whoami(run); });

  CLI::App* audit_command =
      app.add_subcommand("audit", "Show the audit log of administrative requests, newest first.");
  audit_command->add_option("--limit", options->limit, "Show at most this many results.")
      ->capture_default_str();
  on(run, audit_command, [&run, options] { return audit(run, *options); });
}

}  // namespace mainstay::tool
