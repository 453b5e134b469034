package mainstay;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * One HTTP/1.1 connection, used by one thread at a time.
 *
 * <p>Java 8 offers only HttpURLConnection. By default, it resends requests silently and keeps only five idle connections to a host.
 * It also ignores interrupts, and has no timeout for an upload to a frozen node.
 */
final class Connection {
    private static final int BUFFER_BYTES = 16 << 10;
    private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30); // Firewalls drop idle connections without notice.
    private static final ScheduledThreadPoolExecutor TIMER = newTimer();

    private final URL address;
    private final SSLContext tls;
    private volatile SocketChannel channel;
    private volatile boolean timedOut;
    private InputStream input;
    private OutputStream output;
    private boolean sent;
    private long lastUsed;

    Connection(URL address, SSLContext tls) {
        this.address = address;
        this.tls = tls;
    }

    /** Sends the request once. Afterwards, the connection is either closed or ready for another request. */
    Response exchange(Request request, long timeoutMillis) throws IOException {
        sent = false;
        boolean reusable = false;
        AtomicBoolean ended = new AtomicBoolean();
        Future<?> timer = TIMER.schedule(() -> expire(ended), timeoutMillis, TimeUnit.MILLISECONDS);
        try {
            if (channel == null) {
                connect((int) timeoutMillis);
            }
            sent = true;
            write(request);
            Response response = read();
            reusable = !response.header("Connection").equalsIgnoreCase("close");
            return response;
        } catch (IOException error) {
            throw timedOut ? new SocketTimeoutException("no response within " + timeoutMillis + " ms") : error;
        } finally {
            lastUsed = System.nanoTime();
            timer.cancel(false);
            if (ended.getAndSet(true) || !reusable) {
                close();
            }
        }
    }

    /** Tells whether the last request may have reached the server. */
    boolean hasSent() { return sent; }

    boolean isOpen() { return channel != null && channel.isOpen(); }

    /** Checks that the server has not hung up. A write on such a connection would needlessly have an unknown outcome. */
    boolean isAlive() {
        try {
            channel.configureBlocking(false);
            int unexpected = channel.read(ByteBuffer.allocate(1));
            channel.configureBlocking(true);
            return unexpected == 0 && System.nanoTime() - lastUsed < IDLE_NANOS_MAX;
        } catch (IOException error) {
            return false;
        }
    }

    /** Any thread may call this. It ends a blocked read or write. */
    void close() {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException ignored) {
            // The channel is unusable either way.
        }
    }

    private void expire(AtomicBoolean ended) {
        if (!ended.getAndSet(true)) {
            timedOut = true;
            close();
        }
    }

    private void connect(int timeoutMillis) throws IOException {
        String host = address.getHost().replaceAll("[\\[\\]]", "");
        int port = address.getPort() < 0 ? address.getDefaultPort() : address.getPort();
        Socket socket = connectToAny(InetAddress.getAllByName(host), port, timeoutMillis);
        socket.setTcpNoDelay(true);
        if (address.getProtocol().equals("https")) {
            SSLSocketFactory factory = tls == null ? (SSLSocketFactory) SSLSocketFactory.getDefault() : tls.getSocketFactory();
            SSLSocket secure = (SSLSocket) factory.createSocket(socket, host, port, true);
            SSLParameters parameters = secure.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            secure.setSSLParameters(parameters);
            secure.startHandshake();
            socket = secure;
        }
        input = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
        output = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
    }

    private Socket connectToAny(InetAddress[] hosts, int port, int timeoutMillis) throws IOException {
        IOException failure = new SocketTimeoutException();
        for (InetAddress host : hosts) {
            channel = SocketChannel.open();
            if (timedOut) { // The timer has missed this channel.
                break;
            }
            try {
                channel.socket().connect(new InetSocketAddress(host, port), timeoutMillis / hosts.length);
                return channel.socket();
            } catch (IOException error) {
                failure = error;
                close();
            }
        }
        throw failure;
    }

    private void write(Request request) throws IOException {
        StringBuilder head = new StringBuilder(request.method + " " + address.getPath() + request.target() + " HTTP/1.1\r\n");
        head.append("Host: ").append(address.getAuthority()).append("\r\nUser-Agent: mainstay-java\r\n");
        request.headers.forEach((name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
        if (!request.method.equals("GET")) {
            head.append("Content-Length: ").append(request.body.length).append("\r\n");
        }
        output.write(head.append("\r\n").toString().getBytes(StandardCharsets.US_ASCII));
        output.write(request.body);
        output.flush();
    }

    private Response read() throws IOException {
        String[] start = readLine().split(" ");
        if (start.length < 2 || !start[0].startsWith("HTTP/1.")) {
            throw new IOException("the response is not HTTP. Check whether the address needs https");
        }
        int status = Integer.parseInt(start[1]);
        Map<String, String> headers = readHeaders();
        if (status < 200) {
            return read();
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        if (headers.containsKey("Transfer-Encoding")) {
            readChunks(body);
        } else if (headers.containsKey("Content-Length")) {
            if (!copy(body, Integer.parseInt(headers.get("Content-Length")))) {
                throw new EOFException("the response is incomplete");
            }
        } else {
            copy(body, Integer.MAX_VALUE);
        }
        return new Response(status, headers, body.toString("UTF-8"));
    }

    private void readChunks(ByteArrayOutputStream body) throws IOException {
        while (true) {
            int length = Integer.parseInt(readLine().split(";", 2)[0].trim(), 16);
            if (length == 0) {
                readHeaders();
                return;
            }
            if (!copy(body, length) || !readLine().isEmpty()) {
                throw new EOFException("the response is incomplete");
            }
        }
    }

    /** Returns false if the input ends early. */
    private boolean copy(ByteArrayOutputStream body, int length) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        int left = length;
        while (left > 0) {
            int count = input.read(buffer, 0, Math.min(left, buffer.length));
            if (count < 0) {
                break;
            }
            body.write(buffer, 0, count);
            left -= count;
        }
        return left == 0;
    }

    private Map<String, String> readHeaders() throws IOException {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            String[] parts = line.split(":", 2);
            headers.put(parts[0], parts.length == 2 ? parts[1].trim() : "");
        }
        return headers;
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = input.read(); c != '\n'; c = input.read()) {
            if (c < 0 || line.length() == BUFFER_BYTES) {
                throw new IOException(c < 0 ? "the server closed the connection" : "a header of the response is too long");
            }
            line.append((char) c);
        }
        return line.toString().trim();
    }

    private static ScheduledThreadPoolExecutor newTimer() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "mainstay-timeouts");
            thread.setDaemon(true);
            return thread;
        });
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(5, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }
}
