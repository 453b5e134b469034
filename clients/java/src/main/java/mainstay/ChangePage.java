package mainstay;

import java.util.List;

/** The changes of zero or more complete commits, in commit order. */
public final class ChangePage {
    private final List<Change> changes;
    private final FeedPosition next;

    ChangePage(List<Change> changes, FeedPosition next) {
        this.changes = changes;
        this.next = next;
    }

    public List<Change> getChanges() { return changes; }

    /** Returns where to continue once you have processed the whole page. */
    public FeedPosition getNext() { return next; }
}
