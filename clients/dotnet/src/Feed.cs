using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Mainstay
{
    /// <summary>The change feed. It keeps no position of its own, and is thread-safe.</summary>
    public sealed class Feed
    {
        private readonly MainstayClient _client;
        private readonly string _collections;

        internal Feed(MainstayClient client, string[] collections)
        {
            _client = client;
            _collections = collections.Length == 0 ? null : string.Join(",", collections);
        }

        /// <summary>Returns the position after the latest commit.</summary>
        public Task<FeedPosition> EndAsync(CancellationToken cancellationToken = default) =>
            _client.RunAsync(RequestFor("now", null), response => ReadPage(response).Next, cancellationToken);

        /// <summary>
        /// Returns the next complete commits. Waits for the first one for up to <paramref name="wait"/>, which may be one minute at most.
        /// An empty page is not the end of the feed. Throws <see cref="PositionExpiredException"/> if the position is too old, from before
        /// a restore, or from another region.
        /// </summary>
        public Task<ChangePage> PollAsync(FeedPosition after, TimeSpan wait, CancellationToken cancellationToken = default) =>
            _client.RunAsync(RequestFor(after.Revision, after.History).LongPoll(wait), ReadPage, cancellationToken);

        private Request RequestFor(object after, string history) =>
            new Request("GET", "changes").Query("after", after).Query("history", history).Query("collection", _collections);

        private static ChangePage ReadPage(Response response) =>
            new ChangePage(response.Json["changes"].Items, response.Position(response.Json["next"]));
    }

    /// <summary>A position between two commits. To resume the feed after a restart, save both properties.</summary>
    public sealed class FeedPosition
    {
        public FeedPosition(long revision, string history)
        {
            Revision = revision;
            History = history;
        }

        /// <summary>The position before the cluster's first commit.</summary>
        public static FeedPosition Start { get; } = new FeedPosition(0, null);

        public long Revision { get; }

        /// <summary>Identifies the cluster that issued the revision. It changes with a restore.</summary>
        public string History { get; }
    }

    /// <summary>The changes of zero or more complete commits, in commit order.</summary>
    public sealed class ChangePage
    {
        internal ChangePage(IEnumerable<Json> rows, FeedPosition next)
        {
            Changes = rows.Select(row => new Change(row)).ToList();
            Next = next;
        }

        public IReadOnlyList<Change> Changes { get; }

        /// <summary>Where to continue once you have processed the whole page.</summary>
        public FeedPosition Next { get; }
    }

    /// <summary>A version of a record in the change feed. The value of a deletion is null.</summary>
    public sealed class Change : Document
    {
        internal Change(Json row) : base(row)
        {
            Collection = (string)row["collection"];
            Time = DateTimeOffset.Parse((string)row["time"], CultureInfo.InvariantCulture);
        }

        public string Collection { get; }
        public DateTimeOffset Time { get; }
        public bool IsDeleted => Value == null;
    }
}
