package io.nexus.statemachine.compat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Envelope;
import java.util.SplittableRandom;

/** Wraps commands in the commands of {@link DedupCommand}, by a seeded choice. */
public final class RandomRetries {
    private final SplittableRandom random;

    public RandomRetries(SplittableRandom random) {
        this.random = random;
    }

    /** Returns the command, in half of the cases inside {@link DedupCommand.Once}. */
    public Command firstAttempt(Command command) {
        return random.nextBoolean() ? new DedupCommand.Once(command, random.nextInt()) : command;
    }

    /** Returns an exact duplicate, a retry inside or beyond the deduplication window, or a reuse of the command id. */
    public Envelope laterAttempt(Envelope first) {
        Command command = first.command();
        Command later = switch (random.nextInt(5)) {
            case 0 -> DedupCommand.Retry.of(command, random.nextInt(1_000));
            case 1 -> DedupCommand.Retry.of(command, DedupCommand.WINDOW_MILLIS_MAX);
            case 2 ->
                command instanceof DedupCommand.Once once
                        ? new DedupCommand.Once(new Command.Tick(), once.fingerprint() + random.nextInt(2))
                        : command;
            default -> command;
        };
        return new Envelope(first.commandId(), later);
    }

    public Command pin() {
        return new DedupCommand.Pin(random.longs(random.nextInt(3)).boxed().toList());
    }
}
