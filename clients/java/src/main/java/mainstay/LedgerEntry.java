package mainstay;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.math.BigDecimal;

/** Moves a quantity between two balances. Give each dimension with either {@link #with} or {@link #move}. Immutable. */
public final class LedgerEntry {
    private final String id;
    private final JsonObject content;

    public LedgerEntry(String id, BigDecimal quantity) {
        this(id, (JsonObject) Json.copy(Json.object("quantity", quantity.toPlainString(), "from", Json.object(), "to", Json.object())));
    }

    LedgerEntry(String id, JsonObject content) {
        this.id = id;
        this.content = content;
    }

    /** Adds a dimension that both balances share, such as the item. */
    public LedgerEntry with(String dimension, String value) { return new LedgerEntry(id, plus(content, dimension, value)); }

    /** Adds a dimension in which the balances differ, such as the location. */
    public LedgerEntry move(String dimension, String from, String to) {
        JsonObject half = plus(content, "from", plus(content.get("from"), dimension, from));
        return new LedgerEntry(id, plus(half, "to", plus(content.get("to"), dimension, to)));
    }

    /** Attaches your own JSON value. */
    public LedgerEntry withData(Object data) { return new LedgerEntry(id, plus(content, "data", data)); }

    /** Returns an entry that undoes this one. */
    public LedgerEntry reversal(String reversalId) {
        JsonObject changed = plus(content, "reverses", id);
        changed.add("from", content.get("to"));
        changed.add("to", content.get("from"));
        changed.remove("data");
        return new LedgerEntry(reversalId, changed);
    }

    public String getId() { return id; }

    public BigDecimal getQuantity() { return new BigDecimal(content.get("quantity").getAsString()); }

    /** Returns a copy of the entry's fields, as the HTTP API has them. */
    public JsonObject getContent() { return content.deepCopy(); }

    private static JsonObject plus(JsonElement object, String name, Object value) {
        JsonObject copy = object.getAsJsonObject().deepCopy();
        copy.add(name, Json.copy(value));
        return copy;
    }
}
