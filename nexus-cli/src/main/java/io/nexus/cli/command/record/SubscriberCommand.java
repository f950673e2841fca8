package io.nexus.cli.command.record;

import io.nexus.api.v1.SubscriberConfig;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Declares the subcommands and fields of {@code nexus subscriber}. */
@Command(
        name = "subscriber",
        description = "Manage subscriber records and their service plans.",
        subcommands = {
            SubscriberCommand.Get.class,
            SubscriberCommand.SetFields.class,
            SubscriberCommand.Delete.class,
            SubscriberCommand.ListAll.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus subscriber set jane --name Jane --plan gold"})
public final class SubscriberCommand {

    @Command(
            name = "get",
            description = "Show a subscriber record.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus subscriber get jane"})
    static final class Get extends RecordSubcommands.Get<SubscriberConfig> {
        @Override
        RecordType<SubscriberConfig> type() {
            return RecordType.SUBSCRIBER;
        }
    }

    @Command(
            name = "set",
            description = {
                "Create a subscriber record or change its fields.",
                "Omitted fields keep their values, and an empty value clears a field."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus subscriber set jane --name Jane --plan gold"})
    static final class SetFields extends RecordSubcommands.SetFields<SubscriberConfig> {
        @Option(names = "--name", paramLabel = "TEXT", description = "Name of the subscriber.")
        @Nullable
        String name;

        @Option(
                names = "--contact",
                paramLabel = "REF",
                description = "Reference to the contact in an external system, such as a CRM.")
        @Nullable
        String contact;

        @Option(names = "--plan", paramLabel = "PLAN", description = "Service plan.")
        @Nullable
        String servicePlan;

        @Option(names = "--realm", paramLabel = "REALM", description = "RADIUS realm.")
        @Nullable
        String realm;

        @Option(names = "--isp", paramLabel = "ISP", description = "ISP id.")
        @Nullable
        String ispId;

        @Option(names = "--circuit-id", paramLabel = "TEXT", description = "Agent-Circuit-Id of the line.")
        @Nullable
        String circuitId;

        @Option(names = "--remote-id", paramLabel = "TEXT", description = "Agent-Remote-Id of the line.")
        @Nullable
        String remoteId;

        @Option(names = "--mac", paramLabel = "MAC", description = "MAC address, such as aa:bb:cc:dd:ee:ff.")
        @Nullable
        String mac;

        @Option(names = "--status", paramLabel = "TEXT", description = "Status, such as active or suspended.")
        @Nullable
        String status;

        @Option(
                names = "--option",
                paramLabel = "KEY=VALUE",
                description = "Option that is passed to the subscriber unchanged. Repeatable.")
        Map<String, String> options = new LinkedHashMap<>();

        @Override
        RecordType<SubscriberConfig> type() {
            return RecordType.SUBSCRIBER;
        }

        @Override
        Map<String, Object> specifiedFields() {
            Map<String, Object> fields = new HashMap<>();
            put(fields, "name", name);
            put(fields, "contact", contact);
            put(fields, "service_plan", servicePlan);
            put(fields, "realm", realm);
            put(fields, "isp_id", ispId);
            put(fields, "circuit_id", circuitId);
            put(fields, "remote_id", remoteId);
            put(fields, "mac", mac);
            put(fields, "status", status);
            put(fields, "options", options.isEmpty() ? null : options);
            return fields;
        }
    }

    @Command(
            name = "delete",
            description = "Delete a subscriber record.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus subscriber delete jane"})
    static final class Delete extends RecordSubcommands.Delete<SubscriberConfig> {
        @Override
        RecordType<SubscriberConfig> type() {
            return RecordType.SUBSCRIBER;
        }
    }

    @Command(
            name = "list",
            description = "List subscriber records in id order.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus subscriber list --prefix ja"})
    static final class ListAll extends RecordSubcommands.ListAll<SubscriberConfig> {
        @Override
        RecordType<SubscriberConfig> type() {
            return RecordType.SUBSCRIBER;
        }
    }
}
