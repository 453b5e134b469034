package mainstay;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** What a call sends. Invalid input fails here, before anything is sent. */
final class Request {
    private static final int BODY_BYTES_MAX = 2 << 20;
    private static final int TARGET_BYTES_MAX = 15 << 10;
    private static final int KEY_BYTES_MAX = 128;
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final String HEX = "0123456789ABCDEF";

    final String method;
    final String path;
    final Map<String, String> headers = new LinkedHashMap<>();
    final Map<String, String> parameters = new LinkedHashMap<>();
    byte[] body = new byte[0];
    String idempotencyKey; // It is null unless the request is a write.
    long waitMillis;

    Request(String method, String... segments) {
        StringBuilder joined = new StringBuilder("/v1");
        for (String segment : segments) {
            if (!isPathSegment(segment)) {
                throw new IllegalArgumentException("'" + segment + "' is not a valid name");
            }
            joined.append('/').append(escape(segment));
        }
        this.method = method;
        path = joined.toString();
    }

    /** Sets a query parameter, unless the value is null. */
    Request query(String name, Object value) {
        if (value != null) {
            parameters.put(name, escape(name) + "=" + escape(value.toString()));
        }
        if (target().length() > TARGET_BYTES_MAX) {
            throw new IllegalArgumentException("'" + name + "' is too long for a request");
        }
        return this;
    }

    /** Sends a key in the query, because a proxy may rewrite a path that contains ".." or "%2F". */
    Request key(String key) { return query("key", Objects.requireNonNull(key, "key")); }

    Request header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    Request authorize(String token) {
        if (token != null && !isPrintable(token.trim())) {
            throw new IllegalArgumentException("a token consists of printable ASCII characters");
        }
        return token == null ? this : header("Authorization", "Bearer " + token.trim());
    }

    Request longPoll(Duration wait) {
        waitMillis = Math.max(0, wait.toMillis());
        return query("wait", waitMillis);
    }

    Request write(Object value, String key) {
        body = utf8(Json.text(value));
        if (body.length > BODY_BYTES_MAX) { // A node would hang up, which looks like a lost response.
            throw new IllegalArgumentException("the request has " + body.length + " bytes, but a node accepts at most " + BODY_BYTES_MAX);
        }
        // Keys that begin with the time share the nodes' disk pages.
        idempotencyKey = key != null ? checkedKey(key)
            : String.format(Locale.ROOT, "java-%012x%016x%08x", System.currentTimeMillis(), RANDOM.nextLong(), RANDOM.nextInt());
        return header("Idempotency-Key", idempotencyKey).header("Content-Type", "application/json");
    }

    String target() { return parameters.isEmpty() ? path : path + "?" + String.join("&", parameters.values()); }

    /** A node removes quotes from the header but not from the path of a fence, which would then name another key. */
    static String checkedKey(String key) {
        if (key.length() > KEY_BYTES_MAX || !isPrintable(key) || !isPathSegment(key) || key.startsWith("\"")) {
            throw new IllegalArgumentException(
                "an idempotency key has 1 to 128 printable ASCII characters and no spaces. It cannot be . or .., or start with a quote");
        }
        return key;
    }

    private static boolean isPathSegment(String text) { return !text.isEmpty() && !text.equals(".") && !text.equals(".."); }

    private static boolean isPrintable(String text) { return text.chars().allMatch(c -> c > ' ' && c <= '~'); }

    private static byte[] utf8(String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw new IllegalArgumentException("the text contains half of a surrogate pair");
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Unlike URLEncoder, this does not write a space as "+". */
    private static String escape(String text) {
        StringBuilder escaped = new StringBuilder();
        for (byte b : utf8(text)) {
            if (b > 0 && (Character.isLetterOrDigit(b) || "-._~".indexOf(b) >= 0)) {
                escaped.append((char) b);
            } else {
                escaped.append('%').append(HEX.charAt((b >> 4) & 15)).append(HEX.charAt(b & 15));
            }
        }
        return escaped.toString();
    }
}
