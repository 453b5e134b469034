"""The lifetime test. docs/contributing/lifetime.md describes it."""
