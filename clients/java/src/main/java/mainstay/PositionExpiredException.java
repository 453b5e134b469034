package mainstay;

/** The feed cannot continue. Discard your copy, list the collections again, and then poll from {@link #getResumePosition}. */
public final class PositionExpiredException extends RefusedException {
    private static final long serialVersionUID = 1;

    private final long revision;
    private final String history;

    PositionExpiredException(Response response, String history) {
        super(response);
        revision = response.problem.getAsJsonObject("snapshot").get("revision").getAsLong();
        this.history = history;
    }

    public FeedPosition getResumePosition() { return new FeedPosition(revision, history); }
}
