package io.nexus.cli.command.record;

import io.nexus.api.v1.Device;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Declares the subcommands and fields of {@code nexus device}. */
@Command(
        name = "device",
        description = "Manage records of provisioned devices, such as ONTs.",
        subcommands = {
            DeviceCommand.Get.class,
            DeviceCommand.SetFields.class,
            DeviceCommand.Delete.class,
            DeviceCommand.ListAll.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus device set ont-17 --serial ALCL1234 --subscriber jane"})
public final class DeviceCommand {

    @Command(
            name = "get",
            description = "Show a device record.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus device get ont-17"})
    static final class Get extends RecordSubcommands.Get<Device> {
        @Override
        RecordType<Device> type() {
            return RecordType.DEVICE;
        }
    }

    @Command(
            name = "set",
            description = {
                "Create a device record or change its fields.",
                "Omitted fields keep their values, and an empty value clears a field."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus device set ont-17 --serial ALCL1234 --subscriber jane"})
    static final class SetFields extends RecordSubcommands.SetFields<Device> {
        @Option(names = "--serial", paramLabel = "TEXT", description = "Serial number.")
        @Nullable
        String serial;

        @Option(names = "--mac", paramLabel = "MAC", description = "MAC address, such as aa:bb:cc:dd:ee:ff.")
        @Nullable
        String mac;

        @Option(names = "--model", paramLabel = "TEXT", description = "Model.")
        @Nullable
        String model;

        @Option(names = "--site", paramLabel = "SITE", description = "Site where the device is installed.")
        @Nullable
        String site;

        @Option(names = "--firmware", paramLabel = "TEXT", description = "Firmware version.")
        @Nullable
        String firmware;

        @Option(names = "--state", paramLabel = "TEXT", description = "State, such as pending or provisioned.")
        @Nullable
        String state;

        @Option(
                names = "--subscriber",
                paramLabel = "SUBSCRIBER",
                description = "Subscriber that the device belongs to.")
        @Nullable
        String subscriberId;

        @Override
        RecordType<Device> type() {
            return RecordType.DEVICE;
        }

        @Override
        Map<String, Object> specifiedFields() {
            Map<String, Object> fields = new HashMap<>();
            put(fields, "serial", serial);
            put(fields, "mac", mac);
            put(fields, "model", model);
            put(fields, "site", site);
            put(fields, "firmware", firmware);
            put(fields, "state", state);
            put(fields, "subscriber_id", subscriberId);
            return fields;
        }
    }

    @Command(
            name = "delete",
            description = "Delete a device record.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus device delete ont-17"})
    static final class Delete extends RecordSubcommands.Delete<Device> {
        @Override
        RecordType<Device> type() {
            return RecordType.DEVICE;
        }
    }

    @Command(
            name = "list",
            description = "List device records in id order.",
            footerHeading = "%nExamples:%n",
            footer = {"  nexus device list --prefix ont-"})
    static final class ListAll extends RecordSubcommands.ListAll<Device> {
        @Override
        RecordType<Device> type() {
            return RecordType.DEVICE;
        }
    }
}
