package io.nexus.statemachine.codec;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Appends primitives to a growing array for {@link ByteReader} to read. Fixed-width numbers are big-endian, so that
 * keys sort as unsigned numbers. A value out of range throws IllegalArgumentException. Not thread-safe; reusable after
 * {@link #reset}.
 */
public final class ByteWriter {
    private static final int CAPACITY_MIN = 16;

    private byte[] array;
    private int size;

    public ByteWriter(int initialCapacity) {
        array = new byte[Math.max(initialCapacity, CAPACITY_MIN)];
    }

    public ByteWriter() {
        this(64);
    }

    /** Discards the content and keeps the capacity. */
    public ByteWriter reset() {
        size = 0;
        return this;
    }

    /** Returns the number of bytes written so far. */
    public int size() {
        return size;
    }

    /** Returns a copy of the content. */
    public byte[] toByteArray() {
        return Arrays.copyOf(array, size);
    }

    /* Fixed width, big-endian */

    public ByteWriter u8(int value) {
        requireInRange(value, 0xff);
        ensureCapacity(1);
        array[size++] = (byte) value;
        return this;
    }

    public ByteWriter u16(int value) {
        requireInRange(value, 0xffff);
        ensureCapacity(2);
        array[size++] = (byte) (value >>> 8);
        array[size++] = (byte) value;
        return this;
    }

    /** Writes a number from 0 to 2^32-1 as four bytes. */
    public ByteWriter u32(long value) {
        requireInRange(value, 0xffff_ffffL);
        return writeFixed(value, 4);
    }

    /** Writes all 64 bits as eight bytes. */
    public ByteWriter u64(long value) {
        return writeFixed(value, 8);
    }

    public ByteWriter bool(boolean value) {
        return u8(value ? 1 : 0);
    }

    /* Variable width */

    /** Writes an unsigned LEB128 varint: seven bits per byte, low bits first. A negative value takes ten bytes. */
    public ByteWriter vint(long value) {
        ensureCapacity(10);
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            array[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        array[size++] = (byte) rest;
        return this;
    }

    /** Writes a non-negative int as a varint, for {@link ByteReader#vint31}. */
    public ByteWriter vint31(int value) {
        requireInRange(value, Integer.MAX_VALUE);
        return vint(value);
    }

    /** Writes a signed value as a zigzag-encoded {@link #vint}, which is short for values near zero. */
    public ByteWriter svint(long value) {
        return vint((value << 1) ^ (value >> 63));
    }

    /** Writes the length as a varint, then the bytes. */
    public ByteWriter bytes(byte[] value) {
        return vint(value.length).raw(value);
    }

    /** Writes the bytes without a length, which the reader must know. */
    public ByteWriter raw(byte[] value) {
        ensureCapacity(value.length);
        System.arraycopy(value, 0, array, size, value.length);
        size += value.length;
        return this;
    }

    /**
     * Writes the length in bytes as a varint, then the string in UTF-8. A string with an unpaired surrogate is rejected
     * instead of repaired, because the command that a leader applies from memory must equal the one that a follower
     * decodes.
     */
    public ByteWriter string(String value) {
        int start = size;
        int length = value.length();
        vint(length);
        ensureCapacity(length);
        for (int i = 0; i < length; i++) {
            char c = value.charAt(i);
            if (c >= 0x80) {
                size = start;
                return bytes(utf8(value));
            }
            array[size++] = (byte) c;
        }
        return this;
    }

    private static byte[] utf8(String value) {
        try {
            ByteBuffer encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(value));
            byte[] bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            return bytes;
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("The string is not valid Unicode: it has an unpaired surrogate", e);
        }
    }

    private ByteWriter writeFixed(long value, int width) {
        ensureCapacity(width);
        for (int shift = 8 * (width - 1); shift >= 0; shift -= 8) {
            array[size++] = (byte) (value >>> shift);
        }
        return this;
    }

    private void ensureCapacity(int additionalBytes) {
        if (array.length - size < additionalBytes) {
            array = Arrays.copyOf(array, Math.max(Math.addExact(size, additionalBytes), array.length * 2));
        }
    }

    private static void requireInRange(long value, long max) {
        if (value < 0 || value > max) {
            throw new IllegalArgumentException(value + " is not between 0 and " + max);
        }
    }
}
