using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net.Http;
using System.Text;
using System.Text.RegularExpressions;
using System.Threading;
using System.Threading.Tasks;

namespace Mainstay
{
    /// <summary>The configured addresses, their connections, and the address that a call tries first. Thread-safe.</summary>
    internal sealed class Transport : IDisposable
    {
        // .NET Framework's default is 2, so two waiting feeds would block all other calls.
        private const int ConnectionsPerNodeMax = 1024;
        private const int BufferBytes = 16 << 10;

        private readonly HttpClient _http;
        private int _preferred;
        private volatile bool _isDisposed;

        public Transport(IEnumerable<string> addresses, string caFile)
        {
            Addresses = addresses.Select(address => Checked(address.Trim(), caFile != null)).ToList();
            if (Addresses.Count == 0)
                throw new ArgumentException("Pass at least one address.", nameof(addresses));
            var handler = new HttpClientHandler
            {
                AllowAutoRedirect = false,
                UseCookies = false,
                UseProxy = false,
                MaxConnectionsPerServer = ConnectionsPerNodeMax,
            };
            if (caFile != null)
                handler.ServerCertificateCustomValidationCallback = new PrivateAuthority(caFile).Accepts;
            _http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
            _http.DefaultRequestHeaders.ExpectContinue = false;
            _http.DefaultRequestHeaders.Add("User-Agent", "mainstay-dotnet");
        }

        public IReadOnlyList<string> Addresses { get; }
        public int Preferred => Volatile.Read(ref _preferred);
        public bool IsDisposed => _isDisposed;

        /// <summary>Returns the next node. If many threads see the same node fail, the preference moves only once.</summary>
        public int MoveOnFrom(int node)
        {
            int next = (node + 1) % Addresses.Count;
            Interlocked.CompareExchange(ref _preferred, next, node);
            return next;
        }

        public async Task<Response> SendAsync(int node, Request request, HttpContent content, CancellationToken token)
        {
            var message = new HttpRequestMessage(new HttpMethod(request.Method), Addresses[node] + request.Target) { Content = content };
            foreach (var header in request.Headers)
                message.Headers.TryAddWithoutValidation(header.Key, header.Value);
            using (message)
            using (var response = await _http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, token).ConfigureAwait(false))
            using (token.Register(response.Dispose)) // .NET Framework ignores the token during a read.
            using (var body = new MemoryStream())
            {
                Stream stream = await response.Content.ReadAsStreamAsync().ConfigureAwait(false);
                await stream.CopyToAsync(body, BufferBytes, token).ConfigureAwait(false);
                token.ThrowIfCancellationRequested();
                if (body.Length < response.Content.Headers.ContentLength)
                    throw new IOException("The response is incomplete.");
                return new Response(response, Encoding.UTF8.GetString(body.GetBuffer(), 0, (int)body.Length));
            }
        }

        public void Dispose()
        {
            _isDisposed = true;
            _http.Dispose();
        }

        private static string Checked(string address, bool needsTls)
        {
            string pattern = (needsTls ? "^https" : "^https?") + "://[^/@?#,]+(/[^?#,]*)?$";
            if (!Uri.TryCreate(address, UriKind.Absolute, out Uri uri) || !Regex.IsMatch(address, pattern))
                throw new ArgumentException($"{address}: expected an address such as https://plant-a:7400. With a CA, it must use https.");
            return uri.AbsoluteUri.TrimEnd('/');
        }
    }
}
