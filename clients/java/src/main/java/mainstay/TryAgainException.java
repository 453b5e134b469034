package mainstay;

/** No node served the request before the timeout or an interrupt. A write was not applied, and you can send it again. */
public final class TryAgainException extends MainstayException {
    private static final long serialVersionUID = 1;

    TryAgainException(String kind, String message, Throwable cause) { super(kind, message, cause); }
}
