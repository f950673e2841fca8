package io.nexus.cli.command.record;

import io.nexus.api.v1.SubscriberSession;
import io.nexus.cli.command.option.TimeConverter;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Declares the subcommands and fields of {@code nexus session}. */
@Command(
        name = "session",
        description = {
            "Manage records of subscriber sessions on BNGs.",
            "The id of a session record is the subscriber id."
        },
        subcommands = {
            SessionRecordCommand.Get.class,
            SessionRecordCommand.SetFields.class,
            SessionRecordCommand.Delete.class,
            SessionRecordCommand.ListAll.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus session set jane --bng bng-1 --state active"})
public final class SessionRecordCommand {

    @Command(
            name = "get",
            description = "Show a session record.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus session get jane"})
    static final class Get extends RecordSubcommands.Get<SubscriberSession> {
        @Override
        RecordType<SubscriberSession> type() {
            return RecordType.SESSION;
        }
    }

    @Command(
            name = "set",
            description = {
                "Create a session record or change its fields.",
                "Omitted fields keep their values, and an empty value clears a field."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus session set jane --bng bng-1 --state active"})
    static final class SetFields extends RecordSubcommands.SetFields<SubscriberSession> {
        @Option(names = "--session-id", paramLabel = "TEXT", description = "RADIUS Acct-Session-Id.")
        @Nullable
        String sessionId;

        @Option(names = "--bng", paramLabel = "BNG", description = "NAS-Identifier of the BNG.")
        @Nullable
        String bngId;

        @Option(names = "--nas-port", paramLabel = "TEXT", description = "Port on the BNG.")
        @Nullable
        String nasPort;

        @Option(names = "--circuit-id", paramLabel = "TEXT", description = "Agent-Circuit-Id of the line.")
        @Nullable
        String circuitId;

        @Option(names = "--mac", paramLabel = "MAC", description = "MAC address, such as aa:bb:cc:dd:ee:ff.")
        @Nullable
        String mac;

        @Option(names = "--ip", paramLabel = "ADDRESS", description = "Address in use.")
        @Nullable
        String ip;

        @Option(names = "--state", paramLabel = "TEXT", description = "State, such as active or stopped.")
        @Nullable
        String state;

        @Option(
                names = "--started-at",
                paramLabel = "TIME",
                converter = TimeConverter.UnixSeconds.class,
                description = "Start time of the session.")
        @Nullable
        Long startedAt;

        @Option(
                names = "--last-seen-at",
                paramLabel = "TIME",
                converter = TimeConverter.UnixSeconds.class,
                description = "Time of the last activity.")
        @Nullable
        Long lastSeenAt;

        @Option(names = "--input-octets", paramLabel = "N", description = "Octets received from the subscriber.")
        @Nullable
        Long inputOctets;

        @Option(names = "--output-octets", paramLabel = "N", description = "Octets sent to the subscriber.")
        @Nullable
        Long outputOctets;

        @Override
        RecordType<SubscriberSession> type() {
            return RecordType.SESSION;
        }

        @Override
        Map<String, Object> specifiedFields() {
            Map<String, Object> fields = new HashMap<>();
            put(fields, "session_id", sessionId);
            put(fields, "bng_id", bngId);
            put(fields, "nas_port", nasPort);
            put(fields, "circuit_id", circuitId);
            put(fields, "mac", mac);
            put(fields, "ip", ip);
            put(fields, "state", state);
            put(fields, "started_at", startedAt);
            put(fields, "last_seen_at", lastSeenAt);
            put(fields, "input_octets", inputOctets);
            put(fields, "output_octets", outputOctets);
            return fields;
        }
    }

    @Command(
            name = "delete",
            description = "Delete a session record.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus session delete jane"})
    static final class Delete extends RecordSubcommands.Delete<SubscriberSession> {
        @Override
        RecordType<SubscriberSession> type() {
            return RecordType.SESSION;
        }
    }

    @Command(
            name = "list",
            description = "List session records in id order.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus session list --limit 20"})
    static final class ListAll extends RecordSubcommands.ListAll<SubscriberSession> {
        @Override
        RecordType<SubscriberSession> type() {
            return RecordType.SESSION;
        }
    }
}
