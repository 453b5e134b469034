package mainstay;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Map;

/** An HTTP response. Its methods throw if it is malformed. */
final class Response {
    final int status;
    final JsonObject problem; // It is empty unless the response has a problem document.
    private final String body;
    private final Map<String, String> headers;

    Response(int status, Map<String, String> headers, String body) {
        this.status = status;
        this.headers = headers;
        this.body = body;
        problem = header("Content-Type").startsWith("application/problem+json") ? object() : new JsonObject();
    }

    JsonElement json() { return Json.parse(body); }

    JsonObject object() { return json().getAsJsonObject(); }

    String header(String name) { return headers.getOrDefault(name, ""); }

    /** Also reads an ETag, to which a proxy may have added "W/". */
    long number(String name) { return Long.parseLong(header(name).replace("W/", "").replace("\"", "")); }

    FeedPosition position(long revision) { return new FeedPosition(revision, headers.get("Mainstay-History")); }

    /** Returns the name of a node's error, or "" for any other response. */
    String kind() {
        String type = Json.string(problem, "type", "");
        return type.startsWith("/errors/") ? type.substring("/errors/".length()) : "";
    }

    String detail() { return Json.string(problem, "detail", "HTTP status " + status); }

    RefusedException refusal() {
        if (problem.has("failed")) {
            return new TurnFailedException(this);
        }
        return problem.has("snapshot") ? new PositionExpiredException(this, headers.get("Mainstay-History")) : new RefusedException(this);
    }
}
