package io.nexus.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

final class CorruptStoreReaderTest {
    @ParameterizedTest
    @CsvSource({
        "While pread offset 0 len 4096: store/000012.sst: Input/output error, true",
        "While pread offset 0 len 4096: store/000012.sst: Eingabe-/Ausgabefehler, true",
        "While reading file sequentially: store/MANIFEST-000017: Input/output error, true",
        "While opening a file for sequentially reading: store/000016.log: Permission denied, false",
        "While opening a file for sequentially reading: store/CURRENT: Transport endpoint is not connected, false",
        "While open a file for random read: store/000012.sst: Permission denied, false",
        "While appending to file: store/000012.sst: No space left on device, false",
        "While fdatasync: store/000012.sst: Input/output error, false"
    })
    void ioError_isCorruption_onlyForARead(String message, boolean expected) {
        var cause = new RocksDBException(new Status(Status.Code.IOError, Status.SubCode.None, message));

        assertThat(CorruptStoreReader.isCorruption(new StorageFailureException("failed", cause)))
                .isEqualTo(expected);
    }

    /** Pins RocksDB's wording. A directory stands in for a bad sector, because it can be opened but not read. */
    @Test
    void failedReadOfRocksDb_isCorruption(@TempDir Path dir) throws IOException {
        RocksRecordStore.open(dir.resolve("000012.sst"), StoreOptions.DEFAULT).close();

        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            assertThatThrownBy(() -> reader.open(dir.resolve("000012.sst").toString()))
                    .hasMessageContaining("While pread")
                    .matches(CorruptStoreReader::isCorruption);
        }
    }
}
