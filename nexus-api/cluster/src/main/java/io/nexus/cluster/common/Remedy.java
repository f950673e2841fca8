package io.nexus.cluster.common;

import io.nexus.statemachine.model.PoolSpec;
import java.util.ArrayList;
import java.util.List;

/** Writes a {@code nexus} command in which neither the shell nor the CLI can mistake a name for anything else. */
public final class Remedy {
    private final List<String> command;
    private final List<String> operands = new ArrayList<>();
    private final List<String> options = new ArrayList<>();

    private Remedy(List<String> command) {
        this.command = command;
    }

    /** Starts a command such as {@code "pool show"}. */
    public static Remedy nexus(String subcommand) {
        return new Remedy(List.of(("nexus " + subcommand).split(" ", -1)));
    }

    /** Doubles a leading {@code @}, which would name a file of arguments. */
    public Remedy operand(String text) {
        operands.add(text.startsWith("@") ? "@" + text : text);
        return this;
    }

    public Remedy option(String name) {
        options.add(name);
        return this;
    }

    public Remedy option(String name, Object value) {
        return option(name + "=" + value);
    }

    /** Names the address space, unless it is the default one. */
    public Remedy space(String space) {
        return space.equals(PoolSpec.DEFAULT_SPACE) ? this : option("--space", space);
    }

    public String text() {
        List<String> words = new ArrayList<>(command);
        if (operands.stream().anyMatch(operand -> operand.startsWith("-"))) {
            words.addAll(options);
            words.add("--");
            words.addAll(operands);
        } else {
            words.addAll(operands);
            words.addAll(options);
        }
        return ShellWords.join(words);
    }
}
