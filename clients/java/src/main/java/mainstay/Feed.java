package mainstay;

import com.google.gson.JsonObject;
import java.time.Duration;

/** The change feed. It keeps no position of its own, and is thread-safe. */
public final class Feed {
    private final MainstayClient client;
    private final String collections;

    Feed(MainstayClient client, String[] collections) {
        this.client = client;
        this.collections = collections.length == 0 ? null : String.join(",", collections);
    }

    /** Returns the position after the latest commit. */
    public FeedPosition end() { return client.run(request("now", null), Feed::page).getNext(); }

    /**
     * Returns the next complete commits. Waits for the first one for up to {@code wait}, which may be one minute at most.
     * An empty page is not the end of the feed.
     *
     * @throws PositionExpiredException if the position is too old, from before a restore, or from another region
     */
    public ChangePage poll(FeedPosition after, Duration wait) {
        return client.run(request(after.getRevision(), after.getHistory()).longPoll(wait), Feed::page);
    }

    private Request request(Object after, String history) {
        return new Request("GET", "changes").query("after", after).query("history", history).query("collection", collections);
    }

    private static ChangePage page(Response response) {
        JsonObject page = response.object();
        return new ChangePage(Json.list(page.get("changes"), Change::new), response.position(page.get("next").getAsLong()));
    }
}
