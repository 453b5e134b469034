"""The lifetime test. docs/testing.md describes it."""
