// This file has no tests, because the code in tls_scribe.cpp can only run under a broker of CAF's
// network protocol (BASP). peer_link_test.cpp tests that code through real connections, including
// its limits on frame size and buffered output.
