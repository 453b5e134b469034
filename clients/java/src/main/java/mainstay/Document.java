package mainstay;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;

/** One version of a record. */
public class Document {
    private final String key;
    private final JsonElement value;
    private final long version;
    private final long revision;

    Document(String key, JsonElement value, long version, long revision) {
        this.key = key;
        this.value = value;
        this.version = version;
        this.revision = revision;
    }

    Document(JsonObject row) {
        this(row.get("key").getAsString(), row.get("value"), row.get("version").getAsLong(), row.get("revision").getAsLong());
    }

    public String getKey() { return key; }

    public JsonElement getValue() { return value; }

    /** Converts the value to your class, and ignores fields that the class does not have. */
    public <T> T getValue(Class<T> type) { return Json.GSON.fromJson(String.valueOf(value), type); }

    /** Returns the number to use in {@link Condition#version}. */
    public long getVersion() { return version; }

    /** Returns the cluster-wide number of the commit that wrote this version. */
    public long getRevision() { return revision; }
}
