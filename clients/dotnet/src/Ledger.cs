using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Mainstay
{
    /// <summary>
    /// The entries and balances of one ledger. Pass dimension values as an anonymous object or a dictionary. Thread-safe.
    /// </summary>
    public sealed class Ledger
    {
        private readonly MainstayClient _client;
        private readonly string _name;

        internal Ledger(MainstayClient client, string name)
        {
            _client = client;
            _name = name;
        }

        /// <summary>Posts an entry. Posting it again changes nothing. To post several entries atomically, use a transaction.</summary>
        public Task<Written> PostAsync(LedgerEntry entry, string idempotencyKey = null, CancellationToken cancellationToken = default) =>
            _client.CommitOneAsync(new Transaction().Post(_name, entry), idempotencyKey, cancellationToken);

        /// <summary>Lists the entries whose IDs have this prefix, sorted by ID.</summary>
        public Listing<LedgerEntry> Entries(string prefix = null, CancellationToken cancellationToken = default) =>
            new Listing<LedgerEntry>(_client, new Request("GET", "collections", _name, "entries").Query("prefix", prefix),
                page => page["entries"].Items.Select(row => new LedgerEntry((string)row["id"], row["entry"])), cancellationToken);

        /// <summary>Returns the sum of the balances that have these dimension values.</summary>
        public async Task<decimal> BalanceAsync(object where, CancellationToken cancellationToken = default)
        {
            var dimensions = Json.From(where).Fields.Keys;
            if (!dimensions.Any())
                throw new ArgumentException("Pass at least one dimension, because all balances sum to 0.", nameof(where));
            var totals = await Balances(where, dimensions, cancellationToken).ToListAsync().ConfigureAwait(false);
            return totals.Count == 0 ? 0 : totals[0].Quantity;
        }

        /// <summary>Lists the nonzero balances that have these dimension values, or their totals for each group.</summary>
        public Listing<Balance> Balances(
            object where = null, IEnumerable<string> groupBy = null, CancellationToken cancellationToken = default)
        {
            var request = new Request("GET", "collections", _name, "balances");
            request.Query("by", groupBy == null ? null : string.Join(",", groupBy));
            foreach (var field in Json.From(where ?? new { }).Fields)
                request.Query($"dimensions[{field.Key}]", (string)field.Value ?? throw new ArgumentNullException(field.Key));
            return new Listing<Balance>(_client, request, page => page["balances"].Items.Select(Balance.Read), cancellationToken);
        }
    }

    /// <summary>Moves a quantity between two balances. Give each dimension with either With or Move. Immutable.</summary>
    public sealed class LedgerEntry
    {
        public LedgerEntry(string id, decimal quantity)
            : this(id, Json.From(new { quantity = quantity.ToString(CultureInfo.InvariantCulture), @from = new { }, to = new { } })) { }

        /// <summary>Takes the entry's fields as the HTTP API has them, which allows quantities beyond the range of decimal.</summary>
        public LedgerEntry(string id, Json content)
        {
            Id = id;
            Content = content;
        }

        public string Id { get; }
        public Json Content { get; }
        public decimal Quantity => (decimal)Content["quantity"];

        /// <summary>Adds a dimension that both balances share, such as the item.</summary>
        public LedgerEntry With(string dimension, string value) => new LedgerEntry(Id, Content.With(dimension, value));

        /// <summary>Adds a dimension in which the balances differ, such as the location.</summary>
        public LedgerEntry Move(string dimension, string from, string to) =>
            new LedgerEntry(Id, Content.With("from", Content["from"].With(dimension, from)).With("to", Content["to"].With(dimension, to)));

        /// <summary>Attaches your own JSON value.</summary>
        public LedgerEntry WithData(object data) => new LedgerEntry(Id, Content.With("data", data));

        /// <summary>Returns an entry that undoes this one.</summary>
        public LedgerEntry Reversal(string id) =>
            new LedgerEntry(id, Content.Without("data").With("reverses", Id).With("from", Content["to"]).With("to", Content["from"]));
    }

    /// <summary>A balance of a ledger, or the total of a group of balances.</summary>
    public sealed class Balance
    {
        private Balance() { }

        public IReadOnlyDictionary<string, string> Dimensions { get; private set; }

        /// <summary>The exact quantity, even if it has more digits than a decimal can hold.</summary>
        public string QuantityText { get; private set; }

        /// <summary>Throws OverflowException instead of rounding.</summary>
        public decimal Quantity => (decimal)Json.From(QuantityText);

        internal static Balance Read(Json row) => new Balance
        {
            QuantityText = (string)row["quantity"],
            Dimensions = row.Without("quantity").Without("revision").Fields
                .ToDictionary(field => field.Key == "dimensions[revision]" ? "revision" : field.Key, field => (string)field.Value),
        };
    }
}
