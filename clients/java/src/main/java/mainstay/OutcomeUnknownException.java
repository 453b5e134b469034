package mainstay;

/** The write may have been applied, or may be applied later. Repeat it with the same idempotency key, or fence that key. */
public final class OutcomeUnknownException extends MainstayException {
    private static final long serialVersionUID = 1;

    private final String idempotencyKey;

    OutcomeUnknownException(String idempotencyKey, String detail, Throwable cause) {
        super("outcome_unknown", "the write may still be applied. Retry or fence the key " + idempotencyKey + ". " + detail, cause);
        this.idempotencyKey = idempotencyKey;
    }

    public String getIdempotencyKey() { return idempotencyKey; }
}
