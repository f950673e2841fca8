package io.nexus.cli.transfer.reader;

import io.nexus.cli.transfer.reader.dhcp.AccelPppReader;
import io.nexus.cli.transfer.reader.dhcp.DhcpdReader;
import io.nexus.cli.transfer.reader.dhcp.KeaReader;
import io.nexus.cli.transfer.reader.dhcp.RouterOsReader;
import io.nexus.cli.transfer.reader.freeradius.FreeRadiusReader;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.SourceReader;
import java.util.function.Supplier;

/** The values of {@code nexus import --format}, in the order in which detection tries them. */
public enum ImportFormat {
    KEA(KeaReader::new),
    DHCPD(DhcpdReader::new),
    ROUTEROS(RouterOsReader::new),
    ACCEL_PPP(AccelPppReader::new),

    FREERADIUS(FreeRadiusReader::new),

    NETBOX(NetBoxReader::new),
    JSON(JsonReader::new),
    PHPIPAM(PhpIpamReader::new),
    CSV(CsvReader::new);

    @SuppressWarnings("ImmutableEnumChecker") // Each supplier is a constructor reference.
    private final Supplier<SourceReader> readers;

    ImportFormat(Supplier<SourceReader> readers) {
        this.readers = readers;
    }

    /** Returns the spelling of {@code --format}, such as {@code ACCEL-PPP}. */
    @Override
    public String toString() {
        return name().replace('_', '-');
    }

    public SourceReader newReader() {
        return readers.get();
    }

    /** Returns the first format that recognises a file that begins with this text. */
    public static ImportFormat detect(String head) {
        for (ImportFormat format : values()) {
            if (format.newReader().recognizes(head)) {
                return format;
            }
        }
        throw new InvalidFileException("The format of the file is unknown. Name it with --format.");
    }
}
