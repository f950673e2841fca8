package io.nexus.cli.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LoadResultTest {
    @Test
    void rise_comparesTheLastThirdWithTheFirst() {
        assertThat(of(100, 200, 500, 900, 300, 300).throughputGrowth()).isEqualTo(2);
        assertThat(of(100, 100, 100, 100, 100, 100, 100).throughputGrowth()).isEqualTo(1);
    }

    @Test
    void rise_ofAShortRun_orOneThatBeganWithNothing_isNone() {
        assertThat(of(100, 200, 300, 400, 500).throughputGrowth()).isEqualTo(1);
        assertThat(of(0, 0, 300, 400, 500, 600).throughputGrowth()).isEqualTo(1);
    }

    private static LoadResult of(double... perSecond) {
        List<LoadResult.Tick> timeline = new ArrayList<>();
        for (double rate : perSecond) {
            timeline.add(new LoadResult.Tick(timeline.size() + 1, rate, 0, 1, 2));
        }
        return new LoadResult(new LoadModel.Closed(1), perSecond.length, List.of(), Map.of(), 0, timeline);
    }
}
