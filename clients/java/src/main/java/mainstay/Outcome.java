package mainstay;

import com.google.gson.JsonObject;
import java.util.Locale;
import java.util.Optional;

/** What became of a write or an actor call. */
public final class Outcome {
    /** Only a committed write has taken effect. */
    public enum State { COMMITTED, REFUSED, FENCED }

    private final State state;
    private final String onlyInRegion;

    Outcome(Response response) {
        JsonObject outcome = response.object();
        state = State.valueOf(outcome.get("state").getAsString().toUpperCase(Locale.ROOT));
        onlyInRegion = Json.string(outcome, "only_in_region", null);
    }

    public State getState() { return state; }

    public boolean isCommitted() { return state == State.COMMITTED; }

    /** In a pair of regions, names the region that has ruled out the write. The other region may have applied it. */
    public Optional<String> getOnlyInRegion() { return Optional.ofNullable(onlyInRegion); }
}
