using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;

namespace Mainstay
{
    /// <summary>What a call sends. Invalid input fails here, before anything is sent.</summary>
    internal sealed class Request
    {
        private const int BodyBytesMax = 2 << 20;
        private const int TargetBytesMax = 15 << 10;
        private const int KeyBytesMax = 128;
        private static readonly UTF8Encoding StrictUtf8 = new UTF8Encoding(false, throwOnInvalidBytes: true);

        private Dictionary<string, string> _parameters = new Dictionary<string, string>();

        public Request(string method, params string[] segments)
        {
            if (!segments.All(IsPathSegment))
                throw new ArgumentException($"'{string.Join("/", segments)}' contains an invalid name.");
            Method = method;
            Path = "/v1/" + string.Join("/", segments.Select(Escape));
        }

        public string Method { get; }
        public string Path { get; }
        public string Target => _parameters.Count == 0 ? Path : Path + "?" + string.Join("&", _parameters.Values);
        public Dictionary<string, string> Headers { get; private set; } = new Dictionary<string, string>();
        public byte[] Body { get; private set; } // Only writes have a body and an idempotency key.
        public string IdempotencyKey { get; private set; }
        public long WaitMillis { get; private set; }

        public Request Copy()
        {
            var copy = (Request)MemberwiseClone();
            copy._parameters = new Dictionary<string, string>(_parameters);
            copy.Headers = new Dictionary<string, string>(Headers);
            return copy;
        }

        public Request Query(string name, object value)
        {
            if (value != null)
                _parameters[name] = Escape(name) + "=" + Escape(Convert.ToString(value, CultureInfo.InvariantCulture));
            return Target.Length <= TargetBytesMax ? this : throw new ArgumentException($"'{name}' is too long for a request.");
        }

        // A key goes into the query, because Uri and proxies rewrite a path that contains ".." or "%2F".
        public Request Key(string key) => Query("key", key ?? throw new ArgumentNullException(nameof(key)));

        public Request Header(string name, string value)
        {
            Headers[name] = value;
            return this;
        }

        public Request Authorize(string token)
        {
            if (token != null && !IsPrintable(token.Trim()))
                throw new ArgumentException("A token consists of printable ASCII characters.");
            return token == null ? this : Header("Authorization", "Bearer " + token.Trim());
        }

        public Request LongPoll(TimeSpan wait)
        {
            WaitMillis = Math.Max(0, (long)wait.TotalMilliseconds);
            return Query("wait", WaitMillis);
        }

        public Request Write(object value, string key)
        {
            Body = StrictUtf8.GetBytes(JsonWriter.Write(value));
            if (Body.Length > BodyBytesMax) // A node would hang up, which looks like a lost response.
                throw new ArgumentException($"The request has {Body.Length} bytes, but a node accepts at most {BodyBytesMax}.");
            // Keys that begin with the time share the nodes' disk pages.
            IdempotencyKey = key != null ? CheckedKey(key) : $"net-{DateTimeOffset.UtcNow.ToUnixTimeMilliseconds():x12}{Guid.NewGuid():N}";
            return Header("Idempotency-Key", IdempotencyKey);
        }

        // A node removes quotes from the header but not from the path of a fence, which would then name another key.
        public static string CheckedKey(string key)
        {
            if (IsPathSegment(key) && key.Length <= KeyBytesMax && IsPrintable(key) && key[0] != '"')
                return key;
            throw new ArgumentException(
                "An idempotency key has 1 to 128 printable ASCII characters and no spaces. It cannot be . or .., or start with a quote.");
        }

        private static bool IsPathSegment(string text) => !string.IsNullOrEmpty(text) && text != "." && text != "..";

        private static bool IsPrintable(string text) => text.All(c => c > ' ' && c <= '~');

        private static string Escape(string text)
        {
            StrictUtf8.GetByteCount(text); // This rejects half of a surrogate pair, which Uri would replace.
            return Uri.EscapeDataString(text);
        }
    }
}
