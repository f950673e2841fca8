package io.nexus.cli.command.record;

import io.nexus.api.v1.SubscriberSession;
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
            SessionCommand.Get.class,
            SessionCommand.SetFields.class,
            SessionCommand.Delete.class,
            SessionCommand.ListAll.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus session set jane --bng bng-1 --state active"})
public final class SessionCommand {

    @Command(
            name = "get",
            description = "Show a session record.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus session get jane"})
    static final class Get extends RecordVerbs.Get<SubscriberSession> {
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
    static final class SetFields extends RecordVerbs.SetFields<SubscriberSession> {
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

        @Option(names = "--started-at", paramLabel = "UNIX-SECONDS", description = "Start time of the session.")
        @Nullable
        Long startedAt;

        @Option(names = "--last-seen-at", paramLabel = "UNIX-SECONDS", description = "Time of the last activity.")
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
        Map<String, Object> given() {
            Map<String, Object> given = new HashMap<>();
            put(given, "session_id", sessionId);
            put(given, "bng_id", bngId);
            put(given, "nas_port", nasPort);
            put(given, "circuit_id", circuitId);
            put(given, "mac", mac);
            put(given, "ip", ip);
            put(given, "state", state);
            put(given, "started_at", startedAt);
            put(given, "last_seen_at", lastSeenAt);
            put(given, "input_octets", inputOctets);
            put(given, "output_octets", outputOctets);
            return given;
        }
    }

    @Command(
            name = "delete",
            description = "Delete a session record.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus session delete jane"})
    static final class Delete extends RecordVerbs.Delete<SubscriberSession> {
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
    static final class ListAll extends RecordVerbs.ListAll<SubscriberSession> {
        @Override
        RecordType<SubscriberSession> type() {
            return RecordType.SESSION;
        }
    }
}
