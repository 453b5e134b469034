// The command `mainstay txn`, which applies several writes in one atomic transaction.
#include "runtime/base/json_envelope.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

struct TransactionOptions {
  std::string value, file, operation;
};

Result<int> transact(Run& run, const TransactionOptions& options) {
  TRY_ASSIGN(std::string body, json_text_of(run, options.value, options.file));
  if (run.plan) {
    TRY_ASSIGN(const json::Value transaction, json::parse_envelope(body));
    return print_plan(
        run, "run " + count_text(items_at(transaction, "operations").size(), "operation") +
                 " with " + count_text(items_at(transaction, "conditions").size(), "condition") +
                 " in one atomic transaction");
  }
  TRY_ASSIGN(const http::Reply reply,
             send_write(run, {http::Method::post, "/v1/transactions", std::move(body),
                              "application/json", options.operation}));
  TRY_ASSIGN(json::Value result, object_of(reply));
  const bool replayed = !header_of(reply, "Mainstay-Replayed").empty();
  result.set("replayed", json::Value::boolean(replayed));
  return print(run, result,
               "committed " + std::to_string(items_at(result, "results").size()) +
                   " operations: revision " + cell_of(result.find("revision")) +
                   (replayed ? " (done before under this operation id)" : ""));
}

}  // namespace

void add_transaction_commands(CLI::App& app, Run& run) {
  const auto options = std::make_shared<TransactionOptions>();
  CLI::App* command =
      app.add_subcommand("txn",
                         "Apply several writes in one atomic transaction. The transaction has the "
                         "form `{\"conditions\":[...],\"operations\":[...]}`.");
  command->add_option("transaction", options->value, "JSON text, or `-` to read standard input.");
  command->add_option("--file", options->file, "Read the JSON text from this file.");
  add_operation(run, command, options->operation);
  on(run, command, [&run, options] { return transact(run, *options); });
}

}  // namespace mainstay::tool
