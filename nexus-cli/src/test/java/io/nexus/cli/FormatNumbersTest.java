package io.nexus.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.FeatureLevel;
import java.lang.reflect.Field;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The releases refuse data with any other format number. A build that wrote one could read the fixtures, but could not
 * share a cluster with a release or be rolled back.
 */
class FormatNumbersTest {
    @ParameterizedTest
    @CsvSource({
        "cluster.membership.identity.ImmutableSettings, FORMAT_VERSION, 2",
        "cluster.membership.identity.StoredIdentity, FORMAT, 1",
        "server.watch.WatchToken, VERSION, 1",
        "cli.backup.Manifest, FORMAT, 2",
        "statemachine.codec.BatchCodec, VERSION, 2",
        "statemachine.codec.CommandCodec, VERSION, 2",
        "statemachine.codec.OutcomeCodec, VERSION, 2",
        "statemachine.storage.BlockTables, FORMAT_VERSION, 7",
        "statemachine.storage.RocksColumns, FORMAT, nexus-store 2",
        "statemachine.storage.RocksRecordStore, FORMAT, nexus-records 1"
    })
    void formatNumber_isThatOfTheReleases(String type, String constant, String released)
            throws ReflectiveOperationException {
        Field field = Class.forName("io.nexus." + type).getDeclaredField(constant);
        field.setAccessible(true);
        Object value = field.get(null);

        assertThat(value instanceof byte[] bytes ? new String(bytes, UTF_8) : value.toString())
                .isEqualTo(released);
    }

    @Test
    void clusterFormatOfAReleasedLevel_isThatOfItsRelease() {
        assertThat(FeatureLevel.formatVersion(FeatureLevel.BASE)).isEqualTo(2);
        assertThat(FeatureLevel.formatVersion(FeatureLevel.LEVEL_1)).isEqualTo(3);
        assertThat(FeatureLevel.formatVersion(FeatureLevel.LEVEL_2)).isEqualTo(4);
        assertThat(FeatureLevel.formatVersion(FeatureLevel.LEVEL_3)).isEqualTo(5);
        assertThat(FeatureLevel.formatVersion(FeatureLevel.LEVEL_4)).isEqualTo(6);
        assertThat(FeatureLevel.formatVersion(FeatureLevel.LEVEL_5)).isEqualTo(7);
    }
}
