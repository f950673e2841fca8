package io.nexus.server.service.events;

import com.google.protobuf.CodedInputStream;
import io.nexus.cluster.peer.v1.StoredEvent;
import io.nexus.statemachine.files.DurableFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a node's events across restarts. A damaged or unwritable file only loses events. Both methods block on disk. */
record EventFile(Path path) {
    private static final Logger LOG = LoggerFactory.getLogger(EventFile.class);

    /** Returns the events before the first damaged one. */
    List<StoredEvent> read() {
        List<StoredEvent> events = new ArrayList<>();
        try (InputStream in = Files.newInputStream(path)) {
            CodedInputStream messages = CodedInputStream.newInstance(in);
            while (!messages.isAtEnd() && events.size() < EventTable.CAPACITY) {
                events.add(StoredEvent.parseFrom(messages.readByteArray()));
            }
        } catch (NoSuchFileException firstStart) {
            return List.of();
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("file", path).addKeyValue("cause", e).log("Cannot read all saved events");
        }
        return events;
    }

    void write(List<StoredEvent> events) {
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            for (StoredEvent event : events) {
                event.writeDelimitedTo(bytes);
            }
            DurableFile.replace(path, bytes.toByteArray());
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("file", path).addKeyValue("cause", e).log("Cannot save the events");
        }
    }
}
