package io.nexus.fuzz;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.statemachine.codec.AllocationCodec;
import io.nexus.statemachine.codec.ChangesCodec;
import io.nexus.statemachine.codec.GroupEntryCodec;
import io.nexus.statemachine.codec.IncarnationCodec;
import io.nexus.statemachine.codec.IspEntryCodec;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.codec.TokenCodec;
import io.nexus.statemachine.compat.CommandSample;
import io.nexus.statemachine.compat.CommandSamples;
import io.nexus.statemachine.rows.BindingRow;
import io.nexus.statemachine.rows.BlockRow;
import io.nexus.statemachine.rows.BlockSummaryRow;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RecentRow;
import io.nexus.statemachine.rows.RecoveryRow;
import io.nexus.statemachine.rows.ReservationRow;
import io.nexus.statemachine.rows.RestorationRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** The stored rows of the segments and of the meta group: an accepted row survives a round trip. */
final class RowFuzzer {
    private static final List<Codec<?>> CODECS = List.of(
            row(UnitRow::decode, UnitRow::encode),
            row(PoolRow::decode, PoolRow::encode),
            row(CountersRow::decode, CountersRow::encode),
            row(CutoffsRow::decode, CutoffsRow::encode),
            row(HistoryRow::decode, HistoryRow::encode),
            row(RecentRow::decode, RecentRow::encode),
            row(RecoveryRow::decode, RecoveryRow::encode),
            row(ReservationRow::decode, ReservationRow::encode),
            row(RestorationRow::decode, RestorationRow::encode),
            row(BindingRow::decode, BindingRow::encode),
            row(BlockRow::decode, BlockRow::encode),
            row(BlockSummaryRow::decode, BlockSummaryRow::encode),
            row(BranchesRow::decode, BranchesRow::encode),
            Codec.framed(AllocationCodec::decode, AllocationCodec::encode),
            Codec.framed(PoolEntryCodec::decode, PoolEntryCodec::encode),
            Codec.framed(GroupEntryCodec::decode, GroupEntryCodec::encode),
            Codec.framed(IspEntryCodec::decode, IspEntryCodec::encode),
            Codec.framed(PlanCodec::decode, PlanCodec::encode),
            Codec.framed(ChangesCodec::decode, ChangesCodec::encode),
            Codec.framed(IncarnationCodec::decode, IncarnationCodec::encode),
            Codec.framed(TokenCodec::decode, TokenCodec::encode));

    static Stream<byte[]> seeds() {
        Map<String, byte[]> values = new TreeMap<>();
        for (CommandSample sample : CommandSamples.collect(1)) {
            sample.rows().scan(new byte[0], (key, value) -> values.put(key[0] + "/" + value.length, value.clone()));
        }
        return values.values().stream();
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        CODECS.forEach(codec -> codec.check(input));
    }

    private static <T> Codec<T> row(Function<byte[], T> decoder, Function<T, byte[]> encoder) {
        return new Codec<>(decoder, encoder, List.of(MalformedBytesException.class, IllegalArgumentException.class));
    }
}
