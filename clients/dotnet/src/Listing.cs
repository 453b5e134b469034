using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace Mainstay
{
    /// <summary>Fetches pages on demand. Use it with <c>await foreach</c>, or call <see cref="ToListAsync"/>.</summary>
    public sealed class Listing<T>
    {
        private readonly Func<string, Task<Json>> _fetchAfter;
        private readonly Func<Json, IEnumerable<T>> _read;

        internal Listing(MainstayClient client, Request request, Func<Json, IEnumerable<T>> read, CancellationToken cancellationToken)
        {
            request.Query("limit", 1000);
            _fetchAfter = after => client.RunAsync(request.Copy().Query("after", after), response => response.Json, cancellationToken);
            _read = read;
        }

        public Enumerator GetAsyncEnumerator() => new Enumerator(this);

        public async Task<List<T>> ToListAsync()
        {
            var items = new List<T>();
            var enumerator = GetAsyncEnumerator();
            while (await enumerator.MoveNextAsync().ConfigureAwait(false))
                items.Add(enumerator.Current);
            return items;
        }

        /// <summary>One pass through the listing.</summary>
        public sealed class Enumerator
        {
            private readonly Listing<T> _listing;
            private Queue<T> _page;
            private string _next;

            internal Enumerator(Listing<T> listing) { _listing = listing; }

            public T Current { get; private set; }

            public async Task<bool> MoveNextAsync()
            {
                while (_page == null || (_page.Count == 0 && _next != null)) // More pages can follow an empty one.
                {
                    Json page = await _listing._fetchAfter(_next).ConfigureAwait(false);
                    _page = new Queue<T>(_listing._read(page));
                    _next = (string)page["next"];
                }
                if (_page.Count == 0)
                    return false;
                Current = _page.Dequeue();
                return true;
            }
        }
    }
}
