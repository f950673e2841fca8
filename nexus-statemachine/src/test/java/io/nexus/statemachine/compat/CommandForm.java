package io.nexus.statemachine.compat;

import static org.assertj.core.api.Assertions.fail;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.model.FeatureLevel;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A command type at one feature level. A type has several forms if its level depends on its fields: for example,
 * {@code EndBngSessions} needs level 2 with an event time, and level 1 without one.
 */
record CommandForm(Class<?> type, int level) {
    static CommandForm of(Command command) {
        return new CommandForm(command.getClass(), command.requiredFeatureLevel());
    }

    /**
     * Returns the forms that this build knows: those of the commands, those that a change of one field gives them, one for
     * each other type, and those of the wrappers around all these.
     */
    static Set<CommandForm> discover(List<Command> commands) throws Exception {
        Collection<Command> samples = commands.stream()
                .collect(Collectors.toMap(CommandForm::of, command -> command, (first, later) -> first))
                .values();
        Set<CommandForm> forms = new HashSet<>();
        for (Command sample : samples) {
            forms.add(of(sample));
            FieldMutations.includingAbsentFields(sample).forEach(mutation -> forms.add(of((Command) mutation.value())));
        }
        for (Class<?> type : commandTypes()) {
            if (samples.stream().noneMatch(type::isInstance)) {
                forms.add(new CommandForm(type, constantLevel(type)));
            }
        }
        for (CommandForm form : List.copyOf(forms)) {
            int level = Math.max(FeatureLevel.LEVEL_1, form.level);
            forms.add(new CommandForm(DedupCommand.Once.class, level));
            forms.add(new CommandForm(DedupCommand.Retry.class, level));
        }
        return forms;
    }

    @Override
    public String toString() {
        return type.getSimpleName() + " at level " + level;
    }

    /**
     * Returns the level of a type that no log holds. No valid field values are known, so the method asks an instance
     * that no constructor has initialised.
     */
    private static int constantLevel(Class<?> type) throws ReflectiveOperationException {
        Class<?> unsafe = Class.forName("sun.misc.Unsafe");
        Field instance = unsafe.getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        Command blank =
                (Command) unsafe.getMethod("allocateInstance", Class.class).invoke(instance.get(null), type);
        try {
            return blank.requiredFeatureLevel();
        } catch (RuntimeException e) {
            return fail("The level of the unreleased " + type.getSimpleName() + " must not depend on its fields", e);
        }
    }

    /** Lists the class files, because a non-sealed subinterface hides some types from getPermittedSubclasses. */
    private static List<Class<?>> commandTypes() throws Exception {
        Path directory =
                Path.of(Command.class.getResource("Command.class").toURI()).getParent();
        List<Class<?>> types = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString().replace(".class", "");
                Class<?> type = Class.forName(Command.class.getPackageName() + "." + name);
                if (Command.class.isAssignableFrom(type) && !type.isInterface()) {
                    types.add(type);
                }
            }
        }
        return types;
    }
}
