package mainstay;

import com.google.gson.JsonObject;
import java.time.Instant;

/** A version of a record in the change feed. The value of a deletion is null. */
public final class Change extends Document {
    private final String collection;
    private final Instant time;

    Change(JsonObject row) {
        super(row);
        collection = row.get("collection").getAsString();
        time = Instant.parse(row.get("time").getAsString());
    }

    public String getCollection() { return collection; }

    public Instant getTime() { return time; }

    public boolean isDeleted() { return getValue() == null; }
}
