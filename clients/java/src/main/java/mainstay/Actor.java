package mainstay;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;

/** The address of one durable actor. Thread-safe. */
public final class Actor {
    private final MainstayClient client;
    private final String kind;
    private final String key;

    Actor(MainstayClient client, String kind, String key) {
        this.client = client;
        this.kind = kind;
        this.key = key;
    }

    public JsonElement call(String method, Object body) { return call(method, body, null); }

    /** Runs one turn, and returns its reply. A refusal has the kind {@code conflict}, and a failure is a {@link TurnFailedException}. */
    public JsonElement call(String method, Object body, String idempotencyKey) {
        return client.run(request(method).write(body, idempotencyKey), Response::json);
    }

    public String send(String method, Object body) { return send(method, body, null); }

    /** Stores a message without waiting for its turn, and returns its ID. */
    public String send(String method, Object body, String idempotencyKey) {
        return client.run(request(method).write(body, idempotencyKey).header("Prefer", "respond-async"),
            response -> response.object().get("id").getAsString());
    }

    /** Returns the {@code state} of a message or call, with its {@code reply} or {@code error}. */
    public JsonObject result(String id) {
        return client.run(new Request("GET", "actors", kind, "-", "calls", id).key(key), Response::object);
    }

    private Request request(String method) { return new Request("POST", "actors", kind, "-", method).key(key); }
}
