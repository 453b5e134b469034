package mainstay;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The attempts of one request. It decides when to retry, and what is known about a write in the end. Times are in milliseconds. */
final class Call {
    private static final long ATTEMPT_FIRST = 1000;
    private static final long ATTEMPT_MAX = 60_000;
    // A shorter retry would hang up before the response, and turn a known outcome into an unknown one.
    private static final long ATTEMPT_MIN = 200;
    private static final long PAUSE_FIRST = 20;
    private static final long PAUSE_MAX = 1000;
    private static final List<String> NOT_APPLIED = Arrays.asList("busy", "not_ready", "not_leader", "unavailable", "deadline_exceeded");
    // These rejections can come without a lookup of the idempotency key, so they say nothing about earlier attempts.
    private static final List<String> WITHOUT_LOOKUP = Arrays.asList("", "unauthorized", "forbidden", "storage_full", "wrong_region");

    private final Nodes nodes;
    private final Request request;
    private final long deadline;
    private final Map<String, String> failures = new LinkedHashMap<>();
    private final Set<Integer> untrusted = new HashSet<>();
    private long attemptLimit = ATTEMPT_FIRST;
    private long backoff = PAUSE_FIRST;
    private boolean mayBeApplied;
    private Response lastError;
    private Exception cause;

    Call(Nodes nodes, Request request, Duration timeout) {
        this.nodes = nodes;
        this.request = request;
        deadline = now() + timeout.toMillis() + request.waitMillis;
    }

    <T> T run(Function<Response, T> reader) {
        int node = nodes.preferred();
        for (int attempt = 1; !Thread.currentThread().isInterrupted(); attempt++) {
            long pause = 0;
            Connection connection = nodes.borrow(node);
            try {
                Response response = exchange(connection);
                if (response.status < 300) {
                    return reader.apply(response);
                }
                pause = onError(node, response);
            } catch (MainstayException verdict) {
                throw verdict;
            } catch (IOException | RuntimeException error) { // A malformed response counts as a lost one.
                onFailure(node, error, connection.hasSent());
            } finally {
                nodes.release(node, connection);
            }
            node = nodes.moveOnFrom(node);
            if (request.waitMillis > 0) { // A second wait might not end before the deadline.
                request.longPoll(Duration.ZERO);
            }
            if (attempt % nodes.size() == 0) {
                pause = Math.max(pause, backoff);
                backoff = Math.min(2 * backoff, PAUSE_MAX);
            }
            sleep(pause);
            if (remaining() < ATTEMPT_MIN || untrusted.size() == nodes.size()) {
                break;
            }
        }
        throw giveUp();
    }

    private Response exchange(Connection connection) throws IOException {
        long limit = Math.max(1, Math.min(attemptLimit, remaining()));
        // The node's deadline is earlier than ours, so that its error can still arrive.
        request.header("Mainstay-Deadline-Ms", Long.toString(limit - Math.min(100, limit / 4)));
        Response response = connection.exchange(request, limit + request.waitMillis);
        String named = response.header("Mainstay-Operation");
        if (request.idempotencyKey != null && !named.isEmpty() && !named.equals(request.idempotencyKey)) {
            throw new IOException("the response belongs to another write, " + named);
        }
        return response;
    }

    /** Throws if the error is final. Otherwise, returns the pause that the response asks for. */
    private long onError(int node, Response response) {
        String kind = response.kind();
        lastError = response;
        failures.put(nodes.address(node), response.detail());
        if (kind.equals("wrong_region") && !response.header("Mainstay-Balancer").isEmpty()) {
            return 0; // The load balancer has not noticed a hand-over yet.
        }
        if ((response.status < 500 && response.status != 429) || (kind.equals("storage_full") && !mayBeApplied)) {
            throw mayBeApplied && WITHOUT_LOOKUP.contains(kind) ? giveUp() : response.refusal();
        }
        mayBeApplied |= request.idempotencyKey != null && !NOT_APPLIED.contains(kind);
        if (response.status == 504) {
            allowMoreTime();
        }
        boolean isOverloaded = kind.equals("busy") || response.status == 429;
        return isOverloaded && response.header("Retry-After").matches("\\d{1,6}") ? 1000 * response.number("Retry-After") : 0;
    }

    private void onFailure(int node, Exception error, boolean wasSent) {
        mayBeApplied |= request.idempotencyKey != null && wasSent;
        cause = error;
        failures.put(nodes.address(node), error.toString());
        if (error instanceof SocketTimeoutException) {
            allowMoreTime();
        } else if (error.getCause() instanceof CertificateException) {
            untrusted.add(node);
        }
    }

    private MainstayException giveUp() {
        String detail = request.method + " " + request.path + (Thread.currentThread().isInterrupted() ? " was interrupted: " : " failed: ");
        if (mayBeApplied) {
            return new OutcomeUnknownException(request.idempotencyKey, detail + failures, cause);
        }
        String kind = lastError == null ? "unavailable" : lastError.kind();
        return kind.equals("wrong_region") ? lastError.refusal() : new TryAgainException(kind, detail + failures, cause);
    }

    private void sleep(long pause) {
        try {
            Thread.sleep(Math.max(0, Math.min(ThreadLocalRandom.current().nextLong(pause / 2, pause + 1), remaining() / 2)));
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
        }
    }

    private void allowMoreTime() { attemptLimit = Math.min(2 * attemptLimit, ATTEMPT_MAX); }

    private long remaining() { return deadline - now(); }

    private static long now() { return TimeUnit.NANOSECONDS.toMillis(System.nanoTime()); }
}
