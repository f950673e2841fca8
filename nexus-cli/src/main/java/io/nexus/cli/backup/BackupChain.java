package io.nexus.cli.backup;

import io.nexus.cli.backup.Manifest.Part;
import io.nexus.cli.backup.Manifest.RecordsPart;
import io.nexus.cli.backup.Manifest.SegmentPart;
import io.nexus.crdt.Digest;
import io.nexus.crdt.RowChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A backup together with its base backups, which combine to the full contents of every segment. */
public final class BackupChain {
    private final Path directory;
    private final Manifest manifest;
    /** The backups from newest to oldest. */
    private final List<Link> links;

    @FunctionalInterface
    private interface PartSelector {
        @Nullable
        Part select(Manifest manifest);
    }

    private record Link(Path directory, Manifest manifest) {}

    private BackupChain(List<Link> links) {
        this.links = links;
        this.directory = links.get(0).directory;
        this.manifest = links.get(0).manifest;
    }

    /**
     * Reads the manifests of a backup and its bases.
     *
     * @throws BackupException if a manifest is missing or has been replaced
     */
    public static BackupChain open(Path directory) throws IOException {
        List<Link> links = new ArrayList<>();
        Path current = directory.toAbsolutePath().normalize();
        String expected = null;
        while (true) {
            if (!Files.isRegularFile(current.resolve(Manifest.NAME))) {
                throw new BackupException(current + " is not a backup, because it has no " + Manifest.NAME + "."
                        + (links.isEmpty()
                                ? ""
                                : " The backup " + links.get(links.size() - 1).directory + " builds on it."));
            }
            if (expected != null && !expected.equals(RowFile.sha256(current.resolve(Manifest.NAME)))) {
                throw new BackupException(current + " is not the backup that " + links.get(links.size() - 1).directory
                        + " builds on: its manifest has a different checksum.");
            }
            Manifest manifest = Manifest.read(current);
            links.add(new Link(current, manifest));
            String base = manifest.base();
            if (base == null) {
                return new BackupChain(links);
            }
            expected = manifest.baseSha256();
            current = current.resolveSibling(base).normalize();
        }
    }

    public Path directory() {
        return directory;
    }

    public Manifest manifest() {
        return manifest;
    }

    /** Returns the rows of a segment in key order. */
    Rows rows(int segment) throws IOException {
        return rows(manifest -> manifest.part(segment));
    }

    /** Returns the keys and revisions of the records in key order, or nothing if the backup has no records. */
    Rows records() throws IOException {
        return rows(Manifest::records);
    }

    private Rows rows(PartSelector selector) throws IOException {
        List<RowFile.Reader> files = new ArrayList<>();
        try {
            for (Link link : links) {
                Part part = selector.select(link.manifest);
                if (part == null) {
                    break;
                }
                String file = part.file();
                if (file != null) {
                    files.add(new RowFile.Reader(link.directory.resolve(file)));
                }
            }
            return new Rows(files);
        } catch (IOException | RuntimeException e) {
            for (RowFile.Reader file : files) {
                file.close();
            }
            throw e;
        }
    }

    /**
     * Checks the checksum of every file, and the rows of each segment and the records against their digest.
     *
     * @throws BackupException if the backup is corrupt
     */
    public void verify() throws IOException {
        for (Link link : links) {
            for (Part part : link.manifest.parts()) {
                String file = part.file();
                if (file != null
                        && !RowFile.sha256(link.directory.resolve(file)).equals(part.sha256())) {
                    throw new BackupException(
                            link.directory.resolve(file) + " is damaged: its checksum does not match the manifest.");
                }
            }
        }
        for (SegmentPart part : manifest.segments()) {
            try (Rows rows = rows(part.segment())) {
                require(rows.digest().equals(part.decoded().digest()), "Segment " + part.segment());
            }
        }
        RecordsPart records = manifest.records();
        if (records != null) {
            try (Rows rows = records()) {
                String digest = HexFormat.of().formatHex(RecordsPart.bytes(rows.digest()));
                require(digest.equals(records.digest()), "The record data");
            }
        }
    }

    private void require(boolean isIntact, String subject) {
        if (!isIntact) {
            throw new BackupException(
                    subject + " of " + directory + " is damaged: its rows do not match the digest in the manifest.");
        }
    }

    /** Returns an id for this backup: the first 64 bits of its manifest's SHA-256. */
    long id() throws IOException {
        return HexFormat.fromHexDigitsToLong(RowFile.sha256(directory.resolve(Manifest.NAME)), 0, Long.BYTES * 2);
    }

    /** Merges the sorted files of a chain. For each key, the newest file wins. */
    static final class Rows implements AutoCloseable {
        private final List<RowFile.Reader> files;
        private final List<@Nullable RowChange> heads = new ArrayList<>();

        private Rows(List<RowFile.Reader> files) throws IOException {
            this.files = files;
            for (RowFile.Reader file : files) {
                heads.add(file.next());
            }
        }

        /** Returns the next row that is not deleted, or null at the end. */
        @Nullable
        RowChange next() throws IOException {
            while (true) {
                RowChange first = null;
                for (RowChange head : heads) {
                    boolean smaller =
                            head != null && (first == null || Arrays.compareUnsigned(head.key(), first.key()) < 0);
                    first = smaller ? head : first; // For equal keys, the newest file wins.
                }
                if (first == null) {
                    return null;
                }
                for (int i = 0; i < files.size(); i++) {
                    RowChange head = heads.get(i);
                    if (head != null && Arrays.equals(head.key(), first.key())) {
                        heads.set(i, files.get(i).next());
                    }
                }
                if (first.value() != null) {
                    return first;
                }
            }
        }

        /** Consumes the remaining rows and returns their digest. */
        private Digest digest() throws IOException {
            Digest digest = Digest.ZERO;
            for (RowChange row = next(); row != null; row = next()) {
                digest = digest.plus(Digest.of(row.key(), Objects.requireNonNull(row.value())));
            }
            return digest;
        }

        @Override
        public void close() throws IOException {
            for (RowFile.Reader file : files) {
                file.close();
            }
        }
    }
}
