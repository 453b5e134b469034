using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Net.Http;

namespace Mainstay
{
    /// <summary>An HTTP response. Its members throw if it is malformed.</summary>
    internal sealed class Response
    {
        private const string ErrorPrefix = "/errors/";

        private readonly Dictionary<string, string> _headers;
        private Json _json;

        public Response(HttpResponseMessage message, string body)
        {
            _headers = message.Headers.ToDictionary(header => header.Key, header => header.Value.First(), StringComparer.OrdinalIgnoreCase);
            Status = (int)message.StatusCode;
            RetryAfter = message.Headers.RetryAfter?.Delta ?? TimeSpan.Zero;
            Body = body;
            Problem = Json.Parse(message.Content.Headers.ContentType?.MediaType == "application/problem+json" ? body : "{}");
            string type = (string)Problem.Find("type") ?? "";
            Kind = type.StartsWith(ErrorPrefix, StringComparison.Ordinal) ? type.Substring(ErrorPrefix.Length) : "";
        }

        public int Status { get; }
        public TimeSpan RetryAfter { get; }
        public string Body { get; }
        public Json Problem { get; }
        public string Kind { get; } // The name of a node's error, or "" for any other response.
        public string Detail => (string)Problem.Find("detail") ?? $"HTTP status {Status}";
        public Json Json => _json ?? (_json = Json.Parse(Body));

        public string Header(string name) => _headers.TryGetValue(name, out string value) ? value : null;

        // This also reads an ETag, to which a proxy may have added "W/".
        public long Number(string name) => long.Parse((Header(name) ?? "").Trim('W', '/', '"'), CultureInfo.InvariantCulture);

        public FeedPosition Position(Json revision) => new FeedPosition((long)revision, Header("Mainstay-History"));

        public RefusedException Refusal()
        {
            if (Problem.Find("failed") != null) return new TurnFailedException(this);
            return Problem.Find("snapshot") == null ? new RefusedException(this) : new PositionExpiredException(this);
        }
    }
}
