// A shared library that loads successfully but provides no adapter.

// This function must exist. In a coverage build, a library without functions leaves a profile file
// in the working directory.
extern "C" int mainstay_something_else() {
  return 0;
}
