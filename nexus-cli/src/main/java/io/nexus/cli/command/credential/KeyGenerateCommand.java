package io.nexus.cli.command.credential;

import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.JsonOutput;
import io.nexus.cluster.common.ApiKeys;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code nexus key generate}, which needs no cluster. */
@Command(
        name = "generate",
        description = {
            "Print a new admin key and its hash, without a cluster.",
            "To regain access after losing the admin key, add the hash to security.admin_key_hashes on a node and"
                    + " restart that node."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus key generate"})
final class KeyGenerateCommand implements Callable<Integer> {
    enum Format {
        table,
        json
    }

    @Spec
    @Nullable
    CommandSpec spec;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "Output format: table or json. Default: ${DEFAULT-VALUE}.")
    Format output = Format.table;

    @Override
    public Integer call() {
        CommandLine command = Objects.requireNonNull(spec).commandLine();
        PrintWriter out = command.getOut();
        String key = ApiKeys.generate();
        if (output == Format.json) {
            Map<String, String> json = new LinkedHashMap<>();
            json.put("key", key);
            json.put("hash", ApiKeys.hash(key));
            out.println(JsonOutput.write(json));
        } else {
            out.println("key   " + key);
            out.println("hash  " + ApiKeys.hash(key));
            command.getErr()
                    .println("Add the hash to security.admin_key_hashes on a node and restart it."
                            + " That node then accepts the key as an admin.");
            command.getErr().flush();
        }
        out.flush();
        return ExitCode.OK.code();
    }
}
