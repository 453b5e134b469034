using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Mainstay
{
    /// <summary>The settings of a client, which copies them when it is created.</summary>
    public sealed class MainstayOptions
    {
        public string Token { get; set; }

        /// <summary>Replaces <see cref="Token"/>. It runs at the start of each call, and must be thread-safe.</summary>
        public Func<string> TokenProvider { get; set; }

        /// <summary>A PEM file with the root certificates to trust instead of the system's.</summary>
        public string CaFile { get; set; }

        /// <summary>Limits each call, including its retries.</summary>
        public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(10);
    }

    /// <summary>
    /// A client for one cluster. Create one, and share it between all threads. Each call is retried on other nodes until its timeout.
    /// Failures derive from <see cref="MainstayException"/>. If you omit a write's idempotency key, the client generates one.
    /// </summary>
    public sealed class MainstayClient : IDisposable
    {
        private readonly Transport _transport;
        private readonly Func<string> _token;
        private TimeSpan _timeout;

        /// <summary>Takes the addresses of one region's nodes in order of preference, or of a load balancer.</summary>
        public MainstayClient(IEnumerable<string> addresses, MainstayOptions options = null)
        {
            options = options ?? new MainstayOptions();
            string token = options.Token;
            _token = options.TokenProvider ?? (() => token);
            _timeout = Positive(options.Timeout);
            _transport = new Transport(addresses, options.CaFile);
        }

        /// <summary>Returns a client with another timeout. Both use the same connections, so disposing one disposes both.</summary>
        public MainstayClient WithTimeout(TimeSpan timeout)
        {
            var copy = (MainstayClient)MemberwiseClone();
            copy._timeout = Positive(timeout);
            return copy;
        }

        public DocumentCollection Collection(string name) => new DocumentCollection(this, name);

        public Ledger Ledger(string name) => new Ledger(this, name);

        public Actor Actor(string kind, string key) => new Actor(this, kind, key);

        /// <summary>The change feed of these collections. Without names, it covers all collections that the token may read.</summary>
        public Feed Feed(params string[] collections) => new Feed(this, collections);

        /// <summary>
        /// Creates a collection or ledger, or changes its declaration, which has the fields of the HTTP API. Stored settings and indexes
        /// that it omits stay.
        /// </summary>
        public Task<Written> DeclareAsync(string name, object declaration, CancellationToken cancellationToken = default) =>
            RunAsync(new Request("PUT", "collections", name).Write(Json.From(declaration), null), Written.One, cancellationToken);

        /// <summary>Applies all operations or none, and returns one result for each.</summary>
        public Task<IReadOnlyList<Written>> CommitAsync(
            Transaction transaction, string idempotencyKey = null, CancellationToken cancellationToken = default) =>
            RunAsync(transaction.ToRequest(idempotencyKey), Written.All, cancellationToken);

        /// <summary>Looks up a write or an actor call. If the result is null, the write may still be applied later.</summary>
        public Task<Outcome> OutcomeAsync(string idempotencyKey, CancellationToken cancellationToken = default) =>
            FindAsync(new Request("GET", "operations", Request.CheckedKey(idempotencyKey)), Outcome.Read, cancellationToken);

        /// <summary>
        /// Cancels a write or an actor call unless it has been applied, and returns its final outcome. A RefusedException of the kind
        /// <c>conflict</c> means that the outcome may have expired, so the write may have been applied.
        /// </summary>
        public Task<Outcome> FenceAsync(string idempotencyKey, CancellationToken cancellationToken = default) =>
            RunAsync(new Request("POST", "operations", Request.CheckedKey(idempotencyKey), "fence"), Outcome.Read, cancellationToken);

        /// <summary>Closes the connections, and ends the calls that are in progress.</summary>
        public void Dispose() => _transport.Dispose();

        internal Task<T> RunAsync<T>(Request request, Func<Response, T> read, CancellationToken cancellationToken) =>
            new Call(_transport, request.Authorize(_token()), _timeout, cancellationToken).RunAsync(read);

        internal Task<Written> CommitOneAsync(Transaction transaction, string idempotencyKey, CancellationToken cancellationToken) =>
            RunAsync(transaction.ToRequest(idempotencyKey), response => Written.All(response)[0], cancellationToken);

        internal async Task<T> FindAsync<T>(Request request, Func<Response, T> read, CancellationToken cancellationToken) where T : class
        {
            try
            {
                return await RunAsync(request, read, cancellationToken).ConfigureAwait(false);
            }
            catch (RefusedException refusal) when (refusal.Kind == "not_found")
            {
                return null;
            }
        }

        private static TimeSpan Positive(TimeSpan timeout) =>
            timeout > TimeSpan.Zero ? timeout : throw new ArgumentOutOfRangeException(nameof(timeout), "The timeout must be positive.");
    }
}
