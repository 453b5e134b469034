package mainstay;

/** A position between two commits. To resume the feed after a restart, save both the revision and the history. */
public final class FeedPosition {
    /** The position before the cluster's first commit. */
    public static final FeedPosition START = new FeedPosition(0, null);

    private final long revision;
    private final String history;

    public FeedPosition(long revision, String history) {
        this.revision = revision;
        this.history = history;
    }

    public long getRevision() { return revision; }

    /** Identifies the cluster that issued the revision. It changes with a restore. */
    public String getHistory() { return history; }
}
