package io.nexus.statemachine.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.CatalogueCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LoginPolicy;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Seeded;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** What is written about groups, bindings and ISPs is read back as it was. */
final class GroupCodecProperties {
    @Test
    void commands_areReadBackAsTheyWere() {
        Seeded.forAll(500, random -> {
            for (Command command : commands(random)) {
                byte[] bytes = CommandCodec.encode(command);
                assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes)))
                        .usingRecursiveComparison()
                        .isEqualTo(command);
            }
        });
    }

    @Test
    void outcomes_areReadBackAsTheyWere() {
        Seeded.forAll(500, random -> {
            RandomModel model = new RandomModel(random);
            for (Outcome outcome : List.of(
                    new Outcome.GroupAccepted(random.nextBoolean(), group(model, random)),
                    new Outcome.IspAccepted(
                            random.nextBoolean(), new IspEntry(isp(model, random), random.nextInt(1_000))))) {
                byte[] bytes = OutcomeCodec.encode(outcome);
                assertThat(OutcomeCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(outcome);
            }
        });
    }

    private static List<Command> commands(SplittableRandom random) {
        RandomModel model = new RandomModel(random);
        BindingCommand.GroupView view =
                new BindingCommand.GroupView(random.nextInt(9), random.nextInt(9), List.of(random.nextInt(9), 7));
        Prefix prefix = model.prefix();
        BindingCommand.Holding holding = new BindingCommand.Holding(random.nextInt(9), prefix, random.nextInt(9));
        byte[] mac = new byte[random.nextBoolean() ? 6 : 0];
        boolean flag = random.nextBoolean();
        AllocType type = flag ? AllocType.STICKY : null;
        return List.of(
                new CatalogueCommand.CreateGroup("g", names(random)),
                new CatalogueCommand.UpdateGroup(random.nextInt(9), random.nextInt(9) - 1, names(random)),
                new CatalogueCommand.RemoveGroup(random.nextInt(9)),
                new CatalogueCommand.FindGroup("g"),
                new CatalogueCommand.PutIsp(isp(model, random), random.nextInt(9) - 1),
                new CatalogueCommand.MergeIsp(
                        new CatalogueCommand.PutIsp(isp(model, random), -1), flag, random.nextBoolean()),
                new CatalogueCommand.RemoveIsp("i", random.nextInt(9) - 1),
                new CatalogueCommand.FindIsp("i"),
                new BindingCommand.TakeBinding(
                        view,
                        random.nextInt(9),
                        flag,
                        model.identity(),
                        mac,
                        flag ? prefix : null,
                        type,
                        random.nextInt(99),
                        Attachment.NONE),
                new BindingCommand.ClaimBinding(
                        view, model.identity(), flag ? holding : null, flag ? null : model.allocation(), flag),
                new BindingCommand.KeepBinding(
                        random.nextInt(9),
                        random.nextInt(9),
                        flag,
                        random.nextLong(),
                        !flag,
                        model.identity(),
                        mac,
                        type,
                        random.nextInt(99),
                        Attachment.NONE),
                new BindingCommand.WithdrawOffer(random.nextInt(9), model.identity(), random.nextInt(9)),
                new BindingCommand.ForgetClaim(random.nextInt(9), model.identity(), holding));
    }

    private static List<String> names(SplittableRandom random) {
        List<String> names = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            names.add("pool-" + random.nextInt(99));
        }
        return names;
    }

    private static GroupEntry group(RandomModel model, SplittableRandom random) {
        return new GroupEntry(
                model.text(),
                model.text(),
                random.nextBoolean() ? Family.IPV4 : Family.IPV6,
                names(random),
                random.nextInt(9),
                random.nextInt(9),
                random.nextInt(9));
    }

    private static IspSpec isp(RandomModel model, SplittableRandom random) {
        return new IspSpec(
                "isp",
                model.text(),
                "realm.example",
                names(random),
                List.of(model.prefix()),
                Map.of("Class", model.text(), "Filter-Id", "x"),
                new LoginPolicy(random.nextBoolean(), random.nextBoolean(), false));
    }
}
