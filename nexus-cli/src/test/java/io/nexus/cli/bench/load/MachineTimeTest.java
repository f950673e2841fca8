package io.nexus.cli.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MachineTimeTest {
    @Test
    void since_saysWhatWasUsed_andWhatTheHostTook() {
        MachineCpuTime before =
                MachineCpuTime.parse(List.of("cpu  100 0 50 800 50 0 0 0 0 0", "cpu0 1 1 1 1 1 1 1 1 1 1"));
        MachineCpuTime after = MachineCpuTime.parse(List.of("cpu  130 5 60 830 55 2 3 15 7 7"));
        MachineCpuTime.Utilization share = after.since(before);
        assertThat(share.busyPercent()).isEqualTo(50);
        assertThat(share.stolenPercent()).isEqualTo(15);
    }

    @Test
    void parse_whereTheSystemDoesNotSay_isZero() {
        assertThat(MachineCpuTime.parse(List.of()).since(MachineCpuTime.parse(List.of("cpu 1 2"))))
                .isEqualTo(new MachineCpuTime.Utilization(0, 0));
    }

    @Test
    void read_twice_doesNotGoBack() {
        MachineCpuTime before = MachineCpuTime.read();
        assertThat(MachineCpuTime.read().all()).isGreaterThanOrEqualTo(before.all());
    }
}
