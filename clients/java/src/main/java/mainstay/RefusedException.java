package mainstay;

import com.google.gson.JsonObject;

/** The request was rejected, and has changed nothing. */
public class RefusedException extends MainstayException {
    private static final long serialVersionUID = 1;

    private final String problem;

    RefusedException(Response response) { this(response.kind(), response); }

    RefusedException(String kind, Response response) {
        super(kind, response.detail(), null);
        problem = response.problem.toString();
    }

    /** Returns the node's problem document. Its {@code pointer} names the rejected part of a transaction. */
    public JsonObject getProblem() { return Json.parse(problem).getAsJsonObject(); }
}
