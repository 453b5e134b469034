// The entry point of the `mainstay` command-line tool.
#include "runtime/tool/tool.hpp"

int main(int count, char** arguments) {
  return mainstay::tool::run_as_main(count, arguments, mainstay::tool::run);
}
