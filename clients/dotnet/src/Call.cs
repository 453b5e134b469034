using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Security.Authentication;
using System.Threading;
using System.Threading.Tasks;

namespace Mainstay
{
    /// <summary>
    /// The attempts of one request. It decides when to retry, and what is known about a write in the end. Times are in milliseconds.
    /// </summary>
    internal sealed class Call
    {
        private const long AttemptFirst = 1000;
        private const long AttemptMax = 60000;
        // A shorter retry would hang up before the response, and turn a known outcome into an unknown one.
        private const long AttemptMin = 200;
        private const long PauseFirst = 20;
        private const long PauseMax = 1000;
        private static readonly string[] NotApplied = { "busy", "not_ready", "not_leader", "unavailable", "deadline_exceeded" };
        // These rejections can come without a lookup of the idempotency key, so they say nothing about earlier attempts.
        private static readonly string[] WithoutLookup = { "", "unauthorized", "forbidden", "storage_full", "wrong_region" };

        private readonly Transport _transport;
        private readonly Request _request;
        private readonly CancellationToken _cancellation;
        private readonly long _timeout;
        private readonly Stopwatch _clock = Stopwatch.StartNew();
        private readonly Dictionary<string, string> _failures = new Dictionary<string, string>();
        private readonly HashSet<int> _untrusted = new HashSet<int>();
        private long _attemptLimit = AttemptFirst;
        private long _backoff = PauseFirst;
        private bool _mayBeApplied;
        private Response _lastError;
        private Exception _cause;

        public Call(Transport transport, Request request, TimeSpan timeout, CancellationToken cancellation)
        {
            _transport = transport;
            _request = request;
            _timeout = (long)timeout.TotalMilliseconds + request.WaitMillis;
            _cancellation = cancellation;
        }

        private long Remaining => _timeout - _clock.ElapsedMilliseconds;
        private bool IsStopped => _cancellation.IsCancellationRequested || _transport.IsDisposed;

        public async Task<T> RunAsync<T>(Func<Response, T> read)
        {
            int node = _transport.Preferred;
            for (int attempt = 1; !IsStopped; attempt++)
            {
                long pause = 0;
                var content = _request.Body == null ? null : new CountedContent(_request.Body);
                try
                {
                    Response response = await ExchangeAsync(node, content).ConfigureAwait(false);
                    if (response.Status < 300)
                        return read(response);
                    _mayBeApplied |= content?.StopSending() > 1;
                    pause = OnError(node, response);
                }
                catch (Exception error) when (!(error is MainstayException)) // Each .NET runtime throws other types.
                {
                    _mayBeApplied |= content?.StopSending() > 0;
                    OnFailure(node, error);
                }
                if (IsStopped || _untrusted.Count == _transport.Addresses.Count)
                    break;
                node = _transport.MoveOnFrom(node);
                if (_request.WaitMillis > 0) // A second wait might not end before the deadline.
                    _request.LongPoll(TimeSpan.Zero);
                await PauseAsync(pause, attempt % _transport.Addresses.Count == 0).ConfigureAwait(false);
                if (Remaining < AttemptMin)
                    break;
            }
            throw GiveUp();
        }

        private async Task<Response> ExchangeAsync(int node, CountedContent content)
        {
            long limit = Math.Max(1, Math.Min(_attemptLimit, Remaining));
            // The node's deadline is earlier than ours, so that its error can still arrive.
            _request.Header("Mainstay-Deadline-Ms", (limit - Math.Min(100, limit / 4)).ToString(CultureInfo.InvariantCulture));
            using (var timer = CancellationTokenSource.CreateLinkedTokenSource(_cancellation))
            {
                timer.CancelAfter(TimeSpan.FromMilliseconds(limit + _request.WaitMillis));
                try
                {
                    Response response = await _transport.SendAsync(node, _request, content, timer.Token).ConfigureAwait(false);
                    string named = response.Header("Mainstay-Operation");
                    if (content != null && named != null && named != _request.IdempotencyKey)
                        throw new IOException($"The response belongs to another write, {named}.");
                    return response;
                }
                catch (Exception) when (timer.IsCancellationRequested && !IsStopped)
                {
                    throw new TimeoutException($"No response within {limit + _request.WaitMillis} ms.");
                }
            }
        }

        // Throws if the error is final. Otherwise, returns the pause that the response asks for.
        private long OnError(int node, Response response)
        {
            string kind = response.Kind;
            _lastError = response;
            _failures[_transport.Addresses[node]] = response.Detail;
            if (kind == "wrong_region" && response.Header("Mainstay-Balancer") != null)
                return 0; // The load balancer has not noticed a hand-over yet.
            if ((response.Status < 500 && response.Status != 429) || (kind == "storage_full" && !_mayBeApplied))
                throw _mayBeApplied && WithoutLookup.Contains(kind) ? GiveUp() : response.Refusal();
            _mayBeApplied |= _request.IdempotencyKey != null && !NotApplied.Contains(kind);
            if (response.Status == 504)
                AllowMoreTime();
            return kind == "busy" || response.Status == 429 ? (long)response.RetryAfter.TotalMilliseconds : 0;
        }

        private void OnFailure(int node, Exception error)
        {
            _cause = error;
            _failures[_transport.Addresses[node]] = error.GetBaseException().Message;
            if (error is TimeoutException)
                AllowMoreTime();
            else if (error.GetBaseException() is AuthenticationException)
                _untrusted.Add(node);
        }

        private Task<Task> PauseAsync(long pause, bool hasTriedAllNodes)
        {
            if (hasTriedAllNodes)
            {
                pause = Math.Max(pause, _backoff);
                _backoff = Math.Min(2 * _backoff, PauseMax);
            }
            double jittered = pause * (1 + new Random(Guid.NewGuid().GetHashCode()).NextDouble()) / 2;
            // WhenAny does not throw on cancellation, which must not hide an unknown outcome.
            return Task.WhenAny(Task.Delay((int)Math.Max(0, Math.Min(jittered, Remaining / 2)), _cancellation));
        }

        private Exception GiveUp()
        {
            string detail = $"{_request.Method} {_request.Path} failed: {string.Join(" ", _failures)}";
            if (_mayBeApplied)
                return new OutcomeUnknownException(_request.IdempotencyKey, detail, _cause);
            if (_cancellation.IsCancellationRequested)
                return new OperationCanceledException(_cancellation);
            if (_transport.IsDisposed)
                return new ObjectDisposedException(nameof(MainstayClient));
            if (_lastError?.Kind == "wrong_region")
                return _lastError.Refusal();
            return new TryAgainException(_lastError?.Kind ?? "unavailable", detail, _cause);
        }

        private void AllowMoreTime() => _attemptLimit = Math.Min(2 * _attemptLimit, AttemptMax);
    }
}
