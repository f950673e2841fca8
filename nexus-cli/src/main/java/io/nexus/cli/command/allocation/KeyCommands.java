package io.nexus.cli.command.allocation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.api.v1.GetKeyRequest;
import io.nexus.api.v1.GetKeyResponse;
import io.nexus.api.v1.KeyEntry;
import io.nexus.api.v1.ListKeysRequest;
import io.nexus.api.v1.ListKeysResponse;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.JsonOutput;
import io.nexus.server.mapping.ProtoJson;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus get} and {@code nexus list}, which read a node's key space. */
public final class KeyCommands {
    private static final int PAGE_SIZE = 1_000;

    private KeyCommands() {}

    @Command(
            name = "get",
            description = {
                "Show the value of one key.",
                "Within a path element, write / as %%2F and %% as %%25. Colons need no escaping. Use `nexus"
                        + " list` to find keys."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  nexus get /nexus/pools/homes/config"})
    public static final class Get implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Parameters(paramLabel = "KEY", description = "A key that `nexus list` shows without a trailing slash.")
        String key = "";

        @Override
        public Integer call() {
            GetKeyResponse response = server.call(client ->
                    client.getKey(GetKeyRequest.newBuilder().setKey(key).build()));
            if (server.json()) {
                server.print(JsonOutput.write(tree(response)));
            } else {
                server.print(
                        response.getFound()
                                ? JsonOutput.pretty(response.getJson())
                                : "Key not found: " + response.getKey());
                server.print(Texts.freshness(server.names().of(response.getAnsweredBy()), response.getAsOfList()));
            }
            return (response.getFound() ? ExitCode.OK : ExitCode.NOT_FOUND).code();
        }

        private static ObjectNode tree(GetKeyResponse response) {
            ObjectNode tree = ProtoJson.of(response);
            tree.remove("json");
            if (response.getFound()) {
                tree.set("value", JsonOutput.parsed(response.getJson()));
            }
            return tree;
        }
    }

    @Command(
            name = "list",
            description = {"List the keys below a path.", "An entry that ends with a slash has keys below it."},
            footerHeading = "%nExamples:%n",
            footer = {"  nexus list", "  nexus list /nexus/allocations/by-pool/homes"})
    public static final class ListKeys implements Callable<Integer> {
        @Mixin
        ServerOptions server = new ServerOptions();

        @Parameters(paramLabel = "PATH", arity = "0..1", description = "Path to list. Default: /nexus.")
        String path = "";

        @Option(
                names = "--limit",
                paramLabel = "N",
                description = "Maximum number of entries. Default: ${DEFAULT-VALUE}.")
        int limit = PAGE_SIZE;

        @Override
        public Integer call() {
            if (limit == 0) {
                server.warnIgnored("0 selects the default page size", "--limit");
            }
            List<KeyEntry> entries = new ArrayList<>();
            ListKeysResponse page = page("", limit);
            entries.addAll(page.getEntriesList());
            while (!page.getNextPageToken().isEmpty() && entries.size() < limit) {
                page = page(page.getNextPageToken(), limit - entries.size());
                entries.addAll(page.getEntriesList());
            }
            if (server.json()) {
                server.show(
                        page.toBuilder().clearEntries().addAllEntries(entries).build());
                return ExitCode.OK.code();
            }
            for (KeyEntry entry : entries) {
                server.print(
                        entry.getDirectory()
                                ? entry.getKey() + "/"
                                : (entry.getKey() + "  " + entry.getJson()).strip());
            }
            server.print((page.getNextPageToken().isEmpty() ? "" : "more entries exist (raise --limit); ")
                    + Texts.freshness(server.names().of(page.getAnsweredBy()), page.getAsOfList()));
            return ExitCode.OK.code();
        }

        private ListKeysResponse page(String token, int size) {
            return server.call(client -> client.listKeys(ListKeysRequest.newBuilder()
                    .setPrefix(path)
                    .setPageSize(Math.max(1, Math.min(PAGE_SIZE, size)))
                    .setPageToken(token)
                    .build()));
        }
    }
}
