using System.Threading;
using System.Threading.Tasks;

namespace Mainstay
{
    /// <summary>The address of one durable actor. Thread-safe.</summary>
    public sealed class Actor
    {
        private readonly MainstayClient _client;
        private readonly string _kind;
        private readonly string _key;

        internal Actor(MainstayClient client, string kind, string key)
        {
            _client = client;
            _kind = kind;
            _key = key;
        }

        /// <summary>Runs one turn, and returns its reply. A refusal is a "conflict", and a failure a TurnFailedException.</summary>
        public Task<Json> CallAsync(
            string method, object body = null, string idempotencyKey = null, CancellationToken cancellationToken = default) =>
            _client.RunAsync(RequestFor(method).Write(body, idempotencyKey), response => response.Json, cancellationToken);

        /// <summary>Stores a message without waiting for its turn, and returns its ID.</summary>
        public Task<string> SendAsync(
            string method, object body = null, string idempotencyKey = null, CancellationToken cancellationToken = default) =>
            _client.RunAsync(RequestFor(method).Write(body, idempotencyKey).Header("Prefer", "respond-async"),
                response => (string)response.Json["id"], cancellationToken);

        /// <summary>Returns the "state" of a message or call, with its "reply" or "error".</summary>
        public Task<Json> ResultAsync(string id, CancellationToken cancellationToken = default) =>
            _client.RunAsync(new Request("GET", "actors", _kind, "-", "calls", id).Key(_key), response => response.Json, cancellationToken);

        private Request RequestFor(string method) => new Request("POST", "actors", _kind, "-", method).Key(_key);
    }
}
