"""The TOML reader for Python 3.9. Newer versions check the same examples against tomllib."""
import unittest

from mainstay._toml import _Reader, loads

READERS = (loads, lambda text: _Reader(text).document())
VALID = {
    "": {},
    'a = "x" # y\r\n\r\n  b=\'C:\\new #1\'': {"a": "x", "b": "C:\\new #1"},
    r'a = "\u82cf州 \"\\n\t\U0001F600"': {"a": '苏州 "\\n\t😀'},
    'a = [ # nodes\n  "[::1]:1",\n  "b" # last\n  ,\n]\nb = []\nc = ""': {"a": ["[::1]:1", "b"], "b": [], "c": ""},
    '[plant-b]\na = "1"\n[ "苏州.1" ]\na = "2"\n[x.y]': {"plant-b": {"a": "1"}, "苏州.1": {"a": "2"}, "x": {"y": {}}},
    'p.a = "1"\np.b = false\nq = { a = "2", b = true }': {"p": {"a": "1", "b": False}, "q": {"a": "2", "b": True}},
}
INVALID = ("a =", "a = b", 'a = "x', 'a = "x" b = "y"', 'a = ["x"', 'a = ["x",', 'a = ["x" "y"]', 'a = "x"\na = "y"', "[a]\n[a]", "[a",
           'a = "x"\n[a.b.c]', r'a = "C:\Users"', r'a = "\UFFFFFFFF"', "a = {")


class TomlTest(unittest.TestCase):
    def test_valid_documents(self):
        for read in READERS:
            self.assertEqual(VALID, {text: read(text) for text in VALID})

    def test_invalid_documents(self):
        for read in READERS:
            for text in INVALID:
                with self.subTest(text), self.assertRaises(ValueError):
                    read(text)
