// A library that loads and offers no adapter.

// Built for coverage, a library without any function leaves a profile in the working directory.
extern "C" int mainstay_something_else() {
  return 0;
}
