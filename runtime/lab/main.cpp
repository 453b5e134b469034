// The entry point of `mainstay-torture`. The command `mainstay torture` starts it with the user's
// options, and `mainstay upgrade exercise` starts its command `exercise`.
#include <ostream>

#include "runtime/lab/commands.hpp"
#include "runtime/lab/torture/accounts.hpp"
#include "runtime/lab/torture/open_image.hpp"

namespace mainstay::lab {

namespace {

// The hidden options with which a test starts this program as one of its helpers.
struct HelperArguments {
  bool serves_accounts = false;  // Runs as the worker program of the test's actors.
  std::string image;             // A copy of a node's data directory, to open and verify.
  std::uint32_t image_node = 0;
};

Result<int> open_one_image(const tool::Run& run, const HelperArguments& helper) {
  TRY_ASSIGN(const torture::Opened opened, torture::open_image(helper.image, helper.image_node));
  run.world.out << torture::to_line(opened) << "\n";
  return 0;
}

Result<int> parse_and_run(tool::Run& run, const std::vector<std::string>& arguments) {
  tool::TortureArguments test;
  tool::ExerciseArguments exercise;
  HelperArguments helper;
  CLI::App app{"Test a temporary Mainstay cluster under load and injected faults.",
               "mainstay-torture"};
  app.set_version_flag("--version", run.version, "Print the version of this program.");
  tool::add_torture_options(&app, run, test);
  app.add_flag("--serve-accounts", helper.serves_accounts)->group("");
  app.add_option("--open-image", helper.image)->group("");
  app.add_option("--image-node", helper.image_node)->group("");
  CLI::App* upgrade = app.add_subcommand("exercise", "Test an upgrade between two releases.");
  tool::add_exercise_options(upgrade, run, exercise);
  for (CLI::Option* option : app.get_options()) upgrade->excludes(option);
  for (CLI::App* command : {&app, upgrade})
    command->add_flag("--json", run.json, "Print results and errors as JSON.");
  try {
    // CLI11 expects the arguments in reverse order.
    app.parse(std::vector<std::string>{arguments.rbegin(), arguments.rend()});
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) return app.exit(error, run.world.out, run.world.err);
    return fail(Errc::invalid_argument,
                std::string{error.what()} + ". Run `mainstay-torture --help` for usage");
  }
  if (helper.serves_accounts) return torture::serve_accounts();
  if (!helper.image.empty()) return open_one_image(run, helper);
  return upgrade->parsed() ? run_exercise(run, exercise) : run_test(run, test);
}

int run_lab(const std::vector<std::string>& arguments, const tool::World& world,
            const std::string& version) {
  tool::Run run{world, version};
  return tool::run_and_report(run, [&] { return parse_and_run(run, arguments); });
}

}  // namespace

}  // namespace mainstay::lab

int main(int count, char** arguments) {
  return mainstay::tool::run_as_main(count, arguments, mainstay::lab::run_lab);
}
