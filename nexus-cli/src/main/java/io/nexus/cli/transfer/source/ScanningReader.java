package io.nexus.cli.transfer.source;

import java.io.IOException;
import java.io.Reader;

/** Passes every character that is read through an {@link AddressScanner}. */
final class ScanningReader extends Reader {
    private final Reader in;
    private final AddressScanner scanner;

    ScanningReader(Reader in, AddressScanner scanner) {
        this.in = in;
        this.scanner = scanner;
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        int count = in.read(buffer, offset, length);
        for (int i = 0; i < count; i++) {
            scanner.accept(buffer[offset + i]);
        }
        if (count < 0) {
            scanner.end();
        }
        return count;
    }

    /** Leaves the file open for its owner, who scans the rest of the text. */
    @Override
    public void close() {}
}
