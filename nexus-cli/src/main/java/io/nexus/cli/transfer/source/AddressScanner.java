package io.nexus.cli.transfer.source;

import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;

/**
 * Finds the IP addresses and prefixes in text of any format, which may arrive in pieces. The scanner collects runs of
 * hex digits, dots, colons and slashes, and parses only the runs that have enough dots or colons.
 */
public final class AddressScanner {
    private static final int RUN_CHARS_MAX = 256;

    /** Receives each address as soon as the character after it has been scanned. */
    public interface Listener {
        /**
         * Receives an address.
         *
         * @param length the prefix length that follows the address, or else the address's full length
         */
        void found(Prefix address, int length, long line);
    }

    private enum Escape {
        NONE,
        BACKSLASH,
        /** A backslash and a line break continue the run after the next line's indentation, as in RouterOS. */
        CONTINUATION
    }

    private final Listener listener;
    private final char[] run = new char[RUN_CHARS_MAX];
    private int size;
    private int punctuation;
    private long runLine;
    private boolean followsLetter;
    private long line = 1;
    private char previous;
    private Escape escape = Escape.NONE;

    public AddressScanner(Listener listener) {
        this.listener = listener;
    }

    /** Scans a complete text. */
    public void scan(String text) {
        for (int i = 0; i < text.length(); i++) {
            accept(text.charAt(i));
        }
        end();
    }

    /** Marks the end of a text. */
    void end() {
        endRun();
        followsLetter = false;
        escape = Escape.NONE;
    }

    /** Scans the next character. */
    void accept(char c) {
        if (c == '\r' || (c == '\n' && previous != '\r')) {
            line++;
        }
        previous = c;
        if (escape != Escape.NONE && acceptEscaped(c)) {
            return;
        }
        boolean isPunctuation = c == '.' || c == ':';
        if (isDigit(c) || isPunctuation || c == '/' || ((c | 0x20) >= 'a' && (c | 0x20) <= 'f')) {
            if (size == RUN_CHARS_MAX) {
                endRun();
            }
            runLine = size == 0 ? line : runLine;
            punctuation += isPunctuation ? 1 : 0;
            run[size++] = c;
        } else if (c == '\\') {
            escape = Escape.BACKSLASH;
        } else {
            endRun();
            followsLetter = Character.isLetter(c);
        }
    }

    /** Returns whether the character belongs to the escape. JSON's {@code \/} is a slash, and {@code \t} a separator. */
    private boolean acceptEscaped(char c) {
        if (c == '\r' || c == '\n' || (c == ' ' && escape == Escape.CONTINUATION)) {
            escape = Escape.CONTINUATION;
            return true;
        }
        boolean separates = escape == Escape.BACKSLASH && c != '/';
        escape = Escape.NONE;
        if (separates) {
            end();
        }
        return separates && !isDigit(c);
    }

    private void endRun() {
        if (size == 0) {
            return;
        }
        for (int start = 0; punctuation >= 2 && start < size; ) {
            int end = indexOf('/', start, size);
            if (!findIpv6(start, end)) {
                findIpv4(start, end);
            }
            start = end + 1;
        }
        size = 0;
        punctuation = 0;
    }

    private boolean findIpv6(int from, int to) {
        int colons = 0;
        boolean isCompressed = false;
        for (int i = from; i < to; i++) {
            colons += run[i] == ':' ? 1 : 0;
            isCompressed |= i > from && run[i] == ':' && run[i - 1] == ':';
        }
        if (!isCompressed && colons < 7) {
            return false;
        }
        // In "route:2001:db8::1", the run begins with the last letter of the label.
        int start = (from == 0 && followsLetter) || run[from] == ':' ? indexOf(':', from, to) + 1 : from;
        int end = to;
        while (end - start > 2 && (run[end - 1] == '.' || (run[end - 1] == ':' && run[end - 2] != ':'))) {
            end--;
        }
        if (indexOf(':', start, end) - start <= 2) { // A DUID, a client identifier, or ::ffff: before an IPv4 address.
            return false;
        }
        Parsed<Prefix> address = AddressText.parseAddress(new String(run, start, end - start));
        if (address.isOk()) {
            report(address.get(), end);
        }
        return address.isOk();
    }

    /** Finds exactly four numbers between dots, so that an OID such as 1.3.6.1.4.1 is no address. */
    private void findIpv4(int from, int to) {
        int i = from;
        while (i < to) {
            long value = 0;
            int numbers = 0;
            boolean isValid = true;
            while (i < to && isDigit(run[i])) {
                int end = endOfNumber(i);
                int number = number(i, end);
                isValid &= number <= 255;
                value = (value << 8) | number;
                numbers++;
                i = end + 1 < to && run[end] == '.' && isDigit(run[end + 1]) ? end + 1 : end;
            }
            if (isValid && numbers == 4) {
                report(new Prefix(Family.IPV4, 0, value, Integer.SIZE), i);
            }
            i++;
        }
    }

    private void report(Prefix address, int end) {
        int length = address.length();
        if (end < size && run[end] == '/') {
            int stated = number(end + 1, endOfNumber(end + 1));
            length = stated > 0 && stated < length && endOfNumber(end + 1) == size ? stated : length;
        }
        listener.found(address, length, runLine);
    }

    private int endOfNumber(int start) {
        int end = start;
        while (end < size && isDigit(run[end])) {
            end++;
        }
        return end;
    }

    /** Returns the decimal value, but at most 1,000. */
    private int number(int start, int end) {
        int value = 0;
        for (int i = start; i < end; i++) {
            value = Math.min(1_000, value * 10 + run[i] - '0');
        }
        return value;
    }

    private int indexOf(char wanted, int from, int to) {
        int i = from;
        while (i < to && run[i] != wanted) {
            i++;
        }
        return i;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }
}
