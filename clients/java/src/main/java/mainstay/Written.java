package mainstay;

import com.google.gson.JsonObject;
import java.util.List;

/** The result of writing one record or ledger entry. */
public final class Written {
    private final long revision;
    private final long version;
    private final boolean created;

    private Written(JsonObject commit, JsonObject result) {
        revision = commit.get("revision").getAsLong();
        version = result.get("version").getAsLong();
        created = result.get("created").getAsBoolean();
    }

    static Written single(Response response) {
        JsonObject commit = response.object();
        return new Written(commit, commit);
    }

    static List<Written> all(Response response) {
        JsonObject commit = response.object();
        return Json.list(commit.get("results"), result -> new Written(commit, result));
    }

    /** Returns the number of the commit, or 0 if nothing had to change. */
    public long getRevision() { return revision; }

    public long getVersion() { return version; }

    public boolean isCreated() { return created; }
}
