package mainstay;

/** A failed call. The subclass tells whether a write may have been applied. */
public abstract class MainstayException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String kind;

    MainstayException(String kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    /** Returns the name in the error reference, such as {@code conflict}. It is empty if a proxy sent the error. */
    public String getKind() { return kind; }
}
