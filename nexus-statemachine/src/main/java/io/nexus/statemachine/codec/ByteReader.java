package io.nexus.statemachine.codec;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Reads the primitives that {@link ByteWriter} writes. The input is untrusted: every length is checked against the
 * remaining bytes before memory is allocated, and invalid input throws {@link MalformedBytesException}. The reader does not move
 * the caller's buffer, and the arrays that it returns are copies. Not thread-safe.
 */
public final class ByteReader {
    private final ByteBuffer buffer;

    /** Reads from the buffer's position to its limit. */
    public ByteReader(ByteBuffer buffer) {
        this.buffer = buffer.slice().order(ByteOrder.BIG_ENDIAN);
    }

    public ByteReader(byte[] array) {
        this.buffer = ByteBuffer.wrap(array);
    }

    /** Returns the number of unread bytes. */
    public int remaining() {
        return buffer.remaining();
    }

    /** Returns the number of bytes read so far. */
    public int offset() {
        return buffer.position();
    }

    /** Throws {@link MalformedBytesException} if any bytes are unread. */
    public void end() {
        if (buffer.hasRemaining()) {
            int trailing = buffer.remaining();
            throw malformed("The input has " + trailing + (trailing == 1 ? " trailing byte" : " trailing bytes"));
        }
    }

    /* Fixed width, big-endian */

    public int u8() {
        requireRemaining(1);
        return buffer.get() & 0xff;
    }

    public int u16() {
        requireRemaining(2);
        return buffer.getShort() & 0xffff;
    }

    public long u32() {
        requireRemaining(4);
        return buffer.getInt() & 0xffff_ffffL;
    }

    public long u64() {
        requireRemaining(8);
        return buffer.getLong();
    }

    public boolean bool() {
        int value = u8();
        if (value > 1) {
            throw malformed("A boolean must be 0 or 1, not " + value);
        }
        return value == 1;
    }

    /* Variable width */

    /** Reads an unsigned 64-bit varint. Only the shortest form is accepted, so each value has one encoding. */
    public long vint() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            int next = u8();
            if (shift == 63 && next > 1) {
                throw malformed("A varint has more than 64 bits");
            }
            value |= (next & 0x7fL) << shift;
            if (next < 0x80) {
                if (next == 0 && shift > 0) {
                    throw malformed("A varint is not in its shortest form");
                }
                return value;
            }
        }
    }

    public long svint() {
        long value = vint();
        return (value >>> 1) ^ -(value & 1);
    }

    /** Reads a varint as a non-negative int. */
    public int vint31() {
        return vint(Integer.MAX_VALUE);
    }

    /** Reads a varint from 0 to {@code max}. */
    public int vint(int max) {
        return requireAtMost(vint(), max);
    }

    private int requireAtMost(long value, int max) {
        if (value < 0 || value > max) {
            throw malformed("The number " + Long.toUnsignedString(value) + " exceeds the limit of " + max);
        }
        return (int) value;
    }

    /**
     * Reads the element count of a list. The count is checked against the remaining bytes, so the caller can safely
     * allocate a list of that capacity.
     *
     * @param bytesEach the minimum encoded size of an element, at least 1
     */
    public int count(int bytesEach) {
        long value = vint();
        return requireAtMost(value, buffer.remaining() / bytesEach);
    }

    /** Reads an array of at most {@code maxLength} bytes that {@link ByteWriter#bytes} wrote. */
    public byte[] bytes(int maxLength) {
        return raw(vint(maxLength));
    }

    /** Reads an array whose length is limited only by the input, so anything that was written can be read. */
    public byte[] bytes() {
        return bytes(Integer.MAX_VALUE);
    }

    public byte[] raw(int length) {
        requireRemaining(length);
        byte[] value = new byte[length];
        buffer.get(value);
        return value;
    }

    public void skip(int length) {
        requireRemaining(length);
        buffer.position(buffer.position() + length);
    }

    /** Reads a string of at most {@code maxBytes} bytes that {@link ByteWriter#string} wrote. */
    public String string(int maxBytes) {
        int length = vint(maxBytes);
        if (length == 0) {
            return ""; // most optional fields
        }
        byte[] text = raw(length);
        if (isAscii(text)) {
            return new String(text, StandardCharsets.ISO_8859_1);
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(text))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new MalformedBytesException("A string is not valid UTF-8, before offset " + offset(), e);
        }
    }

    /** Reads a string whose length is limited only by the input, so anything that was written can be read. */
    public String string() {
        return string(Integer.MAX_VALUE);
    }

    private static boolean isAscii(byte[] text) {
        for (byte b : text) {
            if (b < 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns an exception for a codec to throw, with the current offset appended to the message. */
    public MalformedBytesException malformed(String message) {
        return new MalformedBytesException(message + ", at offset " + offset());
    }

    private void requireRemaining(int bytes) {
        if (buffer.remaining() < bytes) {
            throw malformed("The input is truncated: " + bytes + " bytes needed, " + buffer.remaining() + " left");
        }
    }
}
