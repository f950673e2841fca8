package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.model.Attachment;
import java.util.HashSet;
import java.util.Set;

/** For the models: where a renewal or a confirmation says that its owner is counts once, the time each time. */
final class FirstPlaces {
    private final Set<Long> accepted = new HashSet<>();

    /** The command as it counts now. */
    Command counted(long id, Command command, Outcome outcome) {
        boolean isRenewal = command instanceof Command.Renew || command instanceof Command.Confirm;
        if (!isRenewal || !(outcome instanceof Accepted) || accepted.add(id)) {
            return command;
        }
        return command instanceof Command.Confirm c
                ? new Command.Confirm(c.instance(), c.holder(), c.prefix(), c.type(), c.ttlSeconds(), Attachment.NONE)
                : withoutPlace((Command.Renew) command);
    }

    private static Command withoutPlace(Command.Renew renew) {
        return new Command.Renew(
                renew.instance(), renew.holder(), renew.ttlSeconds(), renew.generation(), Attachment.NONE);
    }
}
