package io.nexus.server.transport.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Flags;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameTypes;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * An HTTP/2 connection (RFC 9113) on loopback that can leave a gRPC message unfinished, which a gRPC client cannot. Its
 * frames leave together when the test next waits, so that a pause of the test's thread cannot make a request late.
 */
final class RawGrpcConnection implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
    private final Map<Integer, Status> statuses = new HashMap<>();
    private final Set<Integer> resets = new HashSet<>();
    private int nextStream = 1;
    private boolean awaitsPing;

    RawGrpcConnection(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(20_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
        out = new BufferedOutputStream(socket.getOutputStream());
        out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        write(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
    }

    /** Returns the five bytes with which an uncompressed message of that length begins. */
    static byte[] prefix(int length) {
        return ByteBuffer.allocate(5).put((byte) 0).putInt(length).array();
    }

    /** Sends the headers of a call, and returns its stream id. */
    int start(MethodDescriptor<?, ?> method) throws IOException, Http2Exception {
        int stream = nextStream;
        nextStream += 2;
        Http2Headers headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .authority("nexus")
                .path("/" + method.getFullMethodName())
                .add("content-type", "application/grpc")
                .add("te", "trailers");
        ByteBuf block = Unpooled.buffer();
        encoder.encodeHeaders(stream, headers, block);
        write(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, ByteBufUtil.getBytes(block));
        return stream;
    }

    /** Starts a call, and sends only the prefix of its first message. */
    int announce(MethodDescriptor<?, ?> method, int length) throws IOException, Http2Exception {
        int stream = start(method);
        send(stream, prefix(length));
        return stream;
    }

    void send(int stream, byte[] bytes) throws IOException {
        write(Http2FrameTypes.DATA, 0, stream, bytes);
    }

    void endRequest(int stream) throws IOException {
        write(Http2FrameTypes.DATA, Http2Flags.END_STREAM, stream, new byte[0]);
    }

    void cancel(int stream) throws IOException {
        write(Http2FrameTypes.RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8});
    }

    /** Returns once the server has read all frames that were sent so far. */
    void ping() throws IOException, Http2Exception {
        awaitsPing = true;
        write(Http2FrameTypes.PING, 0, 0, new byte[8]);
        readUntil(() -> !awaitsPing);
    }

    Status awaitStatus(int stream) throws IOException, Http2Exception {
        readUntil(() -> statuses.containsKey(stream));
        return statuses.get(stream);
    }

    void awaitReset(int stream) throws IOException, Http2Exception {
        readUntil(() -> resets.contains(stream));
    }

    /** Considers only the frames that were read while waiting for something else. */
    boolean isOpen(int stream) {
        return !statuses.containsKey(stream) && !resets.contains(stream);
    }

    private void write(byte type, int flags, int stream, byte[] payload) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(9 + payload.length)
                .putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload);
        out.write(frame.array());
    }

    private void readUntil(BooleanSupplier condition) throws IOException, Http2Exception {
        out.flush();
        while (!condition.getAsBoolean()) {
            int lengthAndType = in.readInt();
            boolean isAck = (in.readByte() & Http2Flags.ACK) != 0;
            int stream = in.readInt();
            byte[] payload = in.readNBytes(lengthAndType >>> 8);
            byte type = (byte) lengthAndType;
            if (type == Http2FrameTypes.HEADERS) {
                noteStatus(stream, decoder.decodeHeaders(stream, Unpooled.wrappedBuffer(payload)));
            } else if (type == Http2FrameTypes.RST_STREAM) {
                resets.add(stream);
            } else if (type == Http2FrameTypes.PING && isAck) {
                awaitsPing = false;
            }
        }
    }

    private void noteStatus(int stream, Http2Headers headers) {
        Integer code = headers.getInt("grpc-status");
        if (code != null) {
            statuses.put(
                    stream, Status.fromCodeValue(code).withDescription(String.valueOf(headers.get("grpc-message"))));
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
