package io.nexus.cli.bench.rivals;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A pipelined connection to Redis, which sends commands without waiting for earlier replies. Callbacks run on the
 * reader thread. Commands sent from that thread are flushed together once no more input is available. Thread-safe.
 *
 * <p>This is hand-written because Lettuce uses about three times the CPU time per call, which Redis would lose on
 * shared cores.
 */
final class RespConnection implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;
    private final Queue<Consumer<Reply>> pending = new ArrayDeque<>();
    private final Thread reader;

    /**
     * A reply from Redis.
     *
     * @param text the value, or null for nil and for errors
     * @param error the error code, or null
     */
    record Reply(@Nullable String text, @Nullable String error) {}

    RespConnection(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
        out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
        reader = new Thread(this::readAll, "redis-reader");
        reader.setDaemon(true);
        reader.start();
    }

    void send(Consumer<Reply> onReply, String... arguments) {
        StringBuilder command = new StringBuilder(128);
        command.append('*').append(arguments.length).append("\r\n");
        for (String argument : arguments) { // Commands are ASCII, so a string's length is its size in bytes.
            command.append('$')
                    .append(argument.length())
                    .append("\r\n")
                    .append(argument)
                    .append("\r\n");
        }
        byte[] bytes = command.toString().getBytes(StandardCharsets.US_ASCII);
        try {
            synchronized (out) {
                pending.add(onReply);
                out.write(bytes);
                if (Thread.currentThread() != reader) {
                    out.flush();
                }
            }
        } catch (IOException e) {
            onReply.accept(new Reply(null, "CONNECTION"));
        }
    }

    private void readAll() {
        try {
            while (true) {
                if (in.available() == 0) {
                    synchronized (out) {
                        out.flush();
                    }
                }
                Reply reply = read();
                Consumer<Reply> next;
                synchronized (out) {
                    next = pending.remove();
                }
                next.accept(reply);
            }
        } catch (IOException e) {
            failPending();
        }
    }

    private void failPending() {
        while (true) {
            Consumer<Reply> next;
            synchronized (out) {
                next = pending.poll();
            }
            if (next == null) {
                return;
            }
            next.accept(new Reply(null, "CONNECTION"));
        }
    }

    private Reply read() throws IOException {
        int kind = in.readByte();
        String line = line();
        return switch (kind) {
            case '+', ':' -> new Reply(line, null);
            case '-' -> new Reply(null, line.split(" ", 2)[0]);
            case '$' -> bulk(Integer.parseInt(line));
            default -> throw new IOException("Unexpected reply from Redis: " + (char) kind + line);
        };
    }

    private Reply bulk(int length) throws IOException {
        if (length < 0) {
            return new Reply(null, null);
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        in.skipNBytes(2);
        return new Reply(new String(bytes, StandardCharsets.US_ASCII), null);
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder(16);
        for (int c = in.readByte(); c != '\r'; c = in.readByte()) {
            line.append((char) c);
        }
        in.readByte();
        return line.toString();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            return; // The socket is unusable either way.
        }
    }
}
