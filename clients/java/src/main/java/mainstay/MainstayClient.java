package mainstay;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A client for one cluster. Create one, and share it between all threads.
 *
 * <p>Each call blocks, and is retried on other nodes until its timeout. Failures are subclasses of {@link MainstayException}.
 * If you omit a write's idempotency key or pass null, the client generates one.
 */
public final class MainstayClient implements AutoCloseable {
    private final Nodes nodes;
    private final Supplier<String> token;
    private final Duration timeout;

    private MainstayClient(Nodes nodes, Supplier<String> token, Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("the timeout must be positive");
        }
        this.nodes = nodes;
        this.token = token;
        this.timeout = timeout;
    }

    /** Takes the addresses of one region's nodes in order of preference, or of a load balancer, such as {@code https://plant-a:7400}. */
    public static Builder builder(String... addresses) { return new Builder(addresses.clone()); }

    /** Returns a client with another timeout. Both use the same connections, so closing one closes both. */
    public MainstayClient withTimeout(Duration other) { return new MainstayClient(nodes, token, other); }

    public DocumentCollection collection(String name) { return new DocumentCollection(this, name); }

    public Ledger ledger(String name) { return new Ledger(this, name); }

    public Actor actor(String kind, String key) { return new Actor(this, kind, key); }

    /**
     * Creates a collection or ledger, or changes its declaration. The declaration has the fields of the HTTP API. Stored settings and
     * indexes that it omits stay.
     */
    public Written declare(String name, Object declaration) {
        return run(new Request("PUT", "collections", name).write(Json.copy(declaration), null), Written::single);
    }

    public List<Written> commit(Transaction transaction) { return commit(transaction, null); }

    /** Applies all operations or none, and returns one result for each. */
    public List<Written> commit(Transaction transaction, String idempotencyKey) {
        return run(new Request("POST", "transactions").write(transaction.body(), idempotencyKey), Written::all);
    }

    /** Looks up a write or an actor call. If the result is empty, the write may still be applied later. */
    public Optional<Outcome> outcome(String idempotencyKey) {
        return find(new Request("GET", "operations", Request.checkedKey(idempotencyKey)), Outcome::new);
    }

    /**
     * Cancels a write or an actor call unless it has been applied, and returns its final outcome. You can repeat a fence. A
     * {@link RefusedException} of the kind {@code conflict} means that the outcome may have expired, so the write may have been applied.
     */
    public Outcome fence(String idempotencyKey) {
        return run(new Request("POST", "operations", Request.checkedKey(idempotencyKey), "fence"), Outcome::new);
    }

    /** Returns the change feed of these collections. Without names, it covers all collections that the token may read. */
    public Feed feed(String... collections) { return new Feed(this, collections); }

    /** Closes the connections. Calls that have already started run to their end. */
    @Override
    public void close() { nodes.close(); }

    <T> T run(Request request, Function<Response, T> reader) {
        nodes.checkOpen();
        return new Call(nodes, request.authorize(token.get()), timeout).run(reader);
    }

    <T> Optional<T> find(Request request, Function<Response, T> reader) {
        try {
            return Optional.of(run(request, reader));
        } catch (RefusedException refusal) {
            if (refusal.getKind().equals("not_found")) {
                return Optional.empty();
            }
            throw refusal;
        }
    }

    /** The settings of a client. */
    public static final class Builder {
        private final String[] addresses;
        private Supplier<String> token = () -> null;
        private Duration timeout = Duration.ofSeconds(10);
        private SSLContext tls;

        private Builder(String[] addresses) { this.addresses = addresses; }

        public Builder token(String value) { return tokenProvider(() -> value); }

        /** Asks for the token at the start of each call, so that you can replace it. The provider must be thread-safe. */
        public Builder tokenProvider(Supplier<String> provider) {
            token = provider;
            return this;
        }

        /** Limits each call, including its retries. The default is 10 seconds. */
        public Builder timeout(Duration value) {
            timeout = value;
            return this;
        }

        /** Trusts only the certificate authorities in this PEM file, instead of those of the JVM. */
        public Builder caFile(Path file) throws IOException {
            try (InputStream input = Files.newInputStream(file)) {
                KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
                store.load(null, null);
                for (Certificate certificate : CertificateFactory.getInstance("X.509").generateCertificates(input)) {
                    store.setCertificateEntry("ca-" + store.size(), certificate);
                }
                if (store.size() == 0) {
                    throw new CertificateException("the file is empty");
                }
                TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
                trust.init(store);
                SSLContext context = SSLContext.getInstance("TLS");
                context.init(null, trust.getTrustManagers(), null);
                return sslContext(context);
            } catch (GeneralSecurityException error) {
                throw new IOException(file + " contains no valid CA certificate", error);
            }
        }

        /** Uses your own TLS settings. The client always verifies the host name. */
        public Builder sslContext(SSLContext context) {
            tls = context;
            return this;
        }

        public MainstayClient build() { return new MainstayClient(new Nodes(addresses, tls), token, timeout); }
    }
}
