package mainstay;

import java.math.BigDecimal;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The entries and balances of one ledger. Thread-safe. */
public final class Ledger {
    private final MainstayClient client;
    private final String name;

    Ledger(MainstayClient client, String name) {
        this.client = client;
        this.name = name;
    }

    public Written post(LedgerEntry entry) { return post(entry, null); }

    /** Posts an entry. Posting it again changes nothing. To post several entries atomically, use a transaction. */
    public Written post(LedgerEntry entry, String idempotencyKey) {
        return client.commit(new Transaction().post(name, entry), idempotencyKey).get(0);
    }

    /** Lists the entries whose IDs have this prefix, sorted by ID. */
    public Stream<LedgerEntry> entries(String prefix) {
        return Pages.stream(client, new Request("GET", "collections", name, "entries").query("prefix", prefix), "entries",
            row -> new LedgerEntry(row.get("id").getAsString(), row.getAsJsonObject("entry")));
    }

    /** Returns the sum of the balances that have these dimension values. */
    public BigDecimal balance(Map<String, ?> where) {
        if (where.isEmpty()) {
            throw new IllegalArgumentException("pass at least one dimension, because all balances sum to 0");
        }
        return balances(where, where.keySet().toArray(new String[0])).findFirst().map(Balance::getQuantity).orElse(BigDecimal.ZERO);
    }

    /** Lists the nonzero balances that have these dimension values, or their totals for the dimensions in {@code groupBy}. */
    public Stream<Balance> balances(Map<String, ?> where, String... groupBy) {
        Request request = new Request("GET", "collections", name, "balances");
        request.query("by", groupBy.length == 0 ? null : String.join(",", groupBy));
        where.forEach((dimension, value) -> request.query("dimensions[" + dimension + "]", Objects.requireNonNull(value, dimension)));
        return Pages.stream(client, request, "balances", Balance::new);
    }
}
