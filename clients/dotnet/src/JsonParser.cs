using System;
using System.Collections.Generic;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Mainstay
{
    /// <summary>A strict parser for RFC 8259.</summary>
    internal sealed class JsonParser
    {
        private static readonly Regex Literal = new Regex(@"\G(?:null|true|false|-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?)");

        private readonly string _text;
        private int _at;

        private JsonParser(string text) { _text = text; }

        public static Json Parse(string text)
        {
            var parser = new JsonParser(text);
            Json value = parser.ReadValue(0);
            parser.SkipSpace();
            parser.Require(parser._at == text.Length);
            return value;
        }

        private Json ReadValue(int depth)
        {
            Require(depth <= Json.DepthMax);
            if (Take('"'))
                return new Json(JsonKind.Text, ReadRestOfString());
            if (Take('['))
                return new Json(JsonKind.Array, ReadRestOfArray(depth));
            if (Take('{'))
                return new Json(JsonKind.Map, ReadRestOfObject(depth));
            string literal = Literal.Match(_text, _at).Value;
            Require(literal.Length > 0);
            _at += literal.Length;
            return new Json(literal == "null" ? JsonKind.Null : char.IsLetter(literal[0]) ? JsonKind.Boolean : JsonKind.Number, literal);
        }

        private List<Json> ReadRestOfArray(int depth)
        {
            var items = new List<Json>();
            while (!Take(']'))
            {
                Require(items.Count == 0 || Take(','));
                items.Add(ReadValue(depth + 1));
            }
            return items;
        }

        private Dictionary<string, Json> ReadRestOfObject(int depth)
        {
            var fields = new Dictionary<string, Json>();
            while (!Take('}'))
            {
                Require((fields.Count == 0 || Take(',')) && Take('"'));
                string name = ReadRestOfString();
                Require(Take(':'));
                fields[name] = ReadValue(depth + 1);
            }
            return fields;
        }

        private string ReadRestOfString()
        {
            var text = new StringBuilder();
            for (char c = Next(); c != '"'; c = Next())
                text.Append(c == '\\' ? ReadEscape() : c);
            return text.ToString();
        }

        private char ReadEscape()
        {
            char c = Next();
            if (c == 'u')
            {
                string hex = new string(new[] { Next(), Next(), Next(), Next() });
                return (char)int.Parse(hex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
            }
            int index = "\"\\/bfnrt".IndexOf(c);
            Require(index >= 0);
            return "\"\\/\b\f\n\r\t"[index];
        }

        private char Next()
        {
            Require(_at < _text.Length && _text[_at] >= ' ');
            return _text[_at++];
        }

        private bool Take(char wanted)
        {
            SkipSpace();
            bool found = _at < _text.Length && _text[_at] == wanted;
            _at += found ? 1 : 0;
            return found;
        }

        private void SkipSpace()
        {
            while (_at < _text.Length && " \t\r\n".IndexOf(_text[_at]) >= 0)
                _at++;
        }

        private void Require(bool isValid)
        {
            if (!isValid)
                throw new FormatException($"Invalid JSON at offset {_at}.");
        }
    }
}
