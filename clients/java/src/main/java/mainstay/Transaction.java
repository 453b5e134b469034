package mainstay;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Collects conditions and operations for {@link MainstayClient#commit}. It copies each value. Build it in one thread. */
public final class Transaction {
    private final List<Object> conditions = new ArrayList<>();
    private final List<Object> operations = new ArrayList<>();

    public Transaction require(String collection, String key, Condition condition) {
        conditions.add(Json.object("collection", collection, "key", key, condition.name, condition.value));
        return this;
    }

    public Transaction requireBalance(String ledger, Map<String, ?> at, BigDecimal atLeast) {
        conditions.add(Json.object("ledger", ledger, "at", Json.copy(at), "at_least", atLeast.toPlainString()));
        return this;
    }

    public Transaction put(String collection, String key, Object value) {
        return add("put", Json.object("collection", collection, "key", key, "value", Json.copy(value)));
    }

    public Transaction patch(String collection, String key, Object patch) {
        return add("patch", Json.object("collection", collection, "key", key, "value", Json.copy(patch)));
    }

    public Transaction delete(String collection, String key) { return add("delete", Json.object("collection", collection, "key", key)); }

    public Transaction post(String ledger, LedgerEntry entry) {
        return add("post", Json.object("collection", ledger, "id", entry.getId(), "entry", entry.getContent()));
    }

    Object body() { return Json.object("conditions", conditions, "operations", operations); }

    private Transaction add(String kind, Object operation) {
        operations.add(Json.object(kind, operation));
        return this;
    }
}
