"""Writes whose outcome could depend on the version of RE2 or Boost.JSON (docs/formats/state-hash.md)."""

# Each pattern becomes the schema of a collection, and each text is then written to it.
PATTERNS = [
    r"^[A-Z]{2}[0-9]{6}$", r"^(?P<name>a)$", r"^(?<name>a)$", r"(?<=a)b", r"(?<!a)b", r"a(?=b)", r"a**(?<name>a)", "(?P<\U0002ebf0>a)",
    r"^\p{Han}+$", r"^\P{Han}+$", r"^[\pL\d]+$", r"^[^\pL\d]+$", r"^\p{So}$", r"^\p{Kawi}$", r"^\p{Garay}$",
    r"(?i)^\x{390}$", r"(?i)^[^\x{fb05}]$", r"^([a-z]|[Xx])$", r"^([Xx]|[a-z])$", r"^([^a-z]|[sS])$",
    r"^\pL{27}$", r"^\pL{28}$", r"^[\pL\pN _-]{1,25}$", r"^[\pL\pN _-]{1,26}$", r"a{1001}",
]
TEXTS = ["a", "X", "AB123456", "螺栓", "\U00031350", "\U0002ebf0", "\u31ef", "\u1c89", "\u0390", "\u1fd3", "\ufb06", "\u212a"]

# Each is written as the value of a record, and then as a patch.
DOCUMENTS = [b'{"n":%s}' % value for value in (
    b"1e400", b"1e-400", b"-0", b"-0.0E+0", b"0.1000000000000000055511151231257827", b"18446744073709551616", b"-9223372036854775809",
    b"1e2147483647", b"1e2147483648", b"0e-99999999999", b"0.05e-2147483647", b"18446744073709551616e2147483647",
    b"NaN", b"-Infinity", b"01", b"1.", b"tr", b"n", b"fal", b"[1,]", b'1,"n":2', b"[" * 32 + b"]" * 32,
    b'"\\ud83d\\ude00\\u0000"', b'"\\ud800"', b'"\\u12g4"', b'"\xff"', b'"\xed\xa0\x80"', '"\U0002ebf0螺栓"'.encode(),
    b'"\\n' + b"a" * 4090 + b"\\u4e2d" + b"b" * 5000 + b'"')]
