package io.nexus.statemachine.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.CredentialCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Expiry;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.Role;
import io.nexus.statemachine.model.Seeded;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CredentialCodecProperties {
    @Test
    void commandsAndOutcomes_surviveARoundTrip() {
        Seeded.forAll(200, random -> {
            Credential credential = credential(random);
            Expiry expiry = new Expiry(random.nextLong(Expiry.MILLIS_MAX), random.nextBoolean());
            CredentialCommand.AdminGuard guard = new CredentialCommand.AdminGuard(random.nextBoolean(), texts(random));
            for (Command command : List.of(
                    new CredentialCommand.CreateCredential(credential, expiry),
                    new CredentialCommand.ExpireCredential(credential.name(), expiry, guard),
                    new CredentialCommand.RevokeCredential(credential.name(), guard),
                    new CredentialCommand.RestoreCredential(credential))) {
                byte[] bytes = CommandCodec.encode(command);
                assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes))).isEqualTo(command);
                int level = credential.role() == Role.LISTING
                        ? FeatureLevel.LEVEL_5
                        : !credential.limits().gateway().isEmpty()
                                ? FeatureLevel.LEVEL_4
                                : credential.limits().grants().isEmpty() ? FeatureLevel.LEVEL_1 : FeatureLevel.LEVEL_2;
                boolean storesCredential = command instanceof CredentialCommand.CreateCredential
                        || command instanceof CredentialCommand.RestoreCredential;
                assertThat(command.requiredFeatureLevel()).isEqualTo(storesCredential ? level : FeatureLevel.LEVEL_1);
                ByteBuffer truncated = ByteBuffer.wrap(bytes, 0, random.nextInt(bytes.length));
                assertThatThrownBy(() -> CommandCodec.decode(truncated)).isInstanceOf(MalformedBytesException.class);
            }
            Outcome outcome = new Outcome.CredentialAccepted(random.nextBoolean(), credential);
            assertThat(OutcomeCodec.decode(ByteBuffer.wrap(OutcomeCodec.encode(outcome))))
                    .isEqualTo(outcome);
        });
    }

    @Test
    void row_keepsItsStoredFormat() {
        Credential.Limits limits = new Credential.Limits(List.of("p"), List.of("s"), List.of("i"), Grants.NONE, "");
        Credential credential =
                new Credential("a", Credential.Kind.CERTIFICATE, List.of("c"), Role.PROVISIONER, limits, 4, 5, 6, 7);
        byte[] row = HexFormat.of().parseHex("010161020101630301017001017301016904050607");
        assertThat(CredentialCodec.encode(credential)).isEqualTo(row);
        assertThat(CredentialCodec.decode(ByteBuffer.wrap(row))).isEqualTo(credential);
    }

    private static Credential credential(SplittableRandom random) {
        return new Credential(
                new RandomModel(random).text(),
                any(Credential.Kind.values(), random),
                texts(random),
                any(Role.values(), random),
                new Credential.Limits(
                        texts(random),
                        texts(random),
                        texts(random),
                        random.nextBoolean()
                                ? Grants.NONE
                                : new Grants(texts(random), texts(random), random.nextBoolean()),
                        random.nextBoolean() ? "" : new RandomModel(random).text()),
                random.nextInt(Integer.MAX_VALUE),
                random.nextLong(Expiry.MILLIS_MAX),
                random.nextLong(Expiry.MILLIS_MAX),
                random.nextLong(Expiry.MILLIS_MAX));
    }

    private static List<String> texts(SplittableRandom random) {
        return Stream.generate(new RandomModel(random)::text)
                .limit(random.nextInt(4))
                .toList();
    }

    private static <T> T any(T[] values, SplittableRandom random) {
        return values[random.nextInt(values.length)];
    }
}
