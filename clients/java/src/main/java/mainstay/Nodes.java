package mainstay;

import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;

/** The configured addresses, their idle connections, and the address that a call tries first. Thread-safe. */
final class Nodes {
    private final List<URL> addresses = new ArrayList<>();
    private final List<Deque<Connection>> idle = new ArrayList<>();
    private final AtomicInteger preferred = new AtomicInteger();
    private final SSLContext tls;
    private volatile boolean closed;

    Nodes(String[] texts, SSLContext tls) {
        if (texts.length == 0) {
            throw new IllegalArgumentException("pass at least one address");
        }
        this.tls = tls;
        for (String text : texts) {
            addresses.add(parse(text.trim()));
            idle.add(new ConcurrentLinkedDeque<>());
        }
    }

    int size() { return addresses.size(); }

    String address(int node) { return addresses.get(node).toString(); }

    int preferred() { return preferred.get(); }

    /** Returns the next node. If many threads see the same node fail, the preference moves only once. */
    int moveOnFrom(int node) {
        int next = (node + 1) % size();
        preferred.compareAndSet(node, next);
        return next;
    }

    Connection borrow(int node) {
        for (Connection kept = idle.get(node).poll(); kept != null; kept = idle.get(node).poll()) {
            if (kept.isAlive()) {
                return kept;
            }
            kept.close();
        }
        return new Connection(addresses.get(node), tls);
    }

    void release(int node, Connection connection) {
        if (connection.isOpen()) {
            idle.get(node).push(connection);
        }
        if (closed) {
            close();
        }
    }

    void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the client is closed");
        }
    }

    void close() {
        closed = true;
        idle.forEach(connections -> connections.forEach(Connection::close));
    }

    private URL parse(String text) {
        String advice = text + ": expected an address such as https://plant-a:7400. With a CA, it must use https";
        if (!text.matches((tls == null ? "https?" : "https") + "://[^/@?#,]+(/[^?#,]*)?")) {
            throw new IllegalArgumentException(advice);
        }
        try {
            return URI.create(URI.create(text.replaceAll("/+$", "")).toASCIIString()).toURL();
        } catch (MalformedURLException error) {
            throw new IllegalArgumentException(advice, error);
        }
    }
}
