package mainstay;

import java.util.Collections;

/** A requirement on a record. If it is not met, the write is refused with {@code precondition_failed}. Immutable. */
public final class Condition {
    final String name;
    final Object value;

    private Condition(String name, Object value) {
        this.name = name;
        this.value = value;
    }

    public static Condition version(long version) { return new Condition("version", version); }

    public static Condition exists() { return new Condition("exists", true); }

    public static Condition absent() { return new Condition("absent", true); }

    /** Requires a value at a JSON pointer, such as {@code /status}. */
    public static Condition field(String pointer, Object value) {
        return new Condition("fields", Collections.singletonList(Json.object("pointer", pointer, "equals", Json.copy(value))));
    }
}
