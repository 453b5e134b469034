package mainstay;

/** An actor's handler has failed, for example with an exception. Unlike the kind {@code conflict}, this is no decision of the handler. */
public final class TurnFailedException extends RefusedException {
    private static final long serialVersionUID = 1;

    TurnFailedException(Response response) { super("turn_failed", response); }
}
