package io.nexus.cli.transfer.reader.freeradius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.transfer.reader.ImportFormat;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RecordingSink;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the meaning of the rows of each FreeRADIUS pool table. */
class PoolTableTest {
    private static final String RADIPPOOL =
            "pool_name,framedipaddress,nasipaddress,callingstationid,expiry_time,username,pool_key\n";
    private static final String FR_IPPOOL = "pool_name,address,owner,gateway,expiry_time,status\n";
    private static final String LATE = "2040-05-06 07:08:09";

    @Test
    void lease_keepsItsTimeAsText_andMayShareItsName() throws IOException {
        RecordingSink sink = read(RADIPPOOL + "dsl,10.1.0.2,192.0.2.7,02-AA-00-00-00-01," + LATE + ",Ann@ISP.Test,4\n");

        assertThat(sink.cells())
                .containsExactly(Map.of(
                        "pool_id", "dsl",
                        "ip", "10.1.0.2",
                        "gateway_id", "192.0.2.7",
                        "mac", "02:aa:00:00:00:01",
                        "expires_at", LATE,
                        "subscriber_id", "Ann@isp.test"));
        assertThat(sink.layouts.get(0).traits())
                .containsExactlyInAnyOrder(Trait.SEVERAL_PER_SUBSCRIBER, Trait.FOREIGN_POOL_NAMES);
        assertThat(sink.notes).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ",,2020-01-01 00:00:00,,0",
                ",,2040-01-01 00:00:00,,",
                "192.0.2.7,,,,0",
                ",,NULL,NULL,0",
                "192.0.2.7,,NULL,ann,4",
                "192.0.2.7,,\\N,ann,4",
                "192.0.2.7,,0000-00-00 00:00:00,ann,4",
                "192.0.2.7,,-infinity,ann,4"
            })
    void rowWithoutHolderOrExpiry_isFree(String rest) throws IOException {
        assertThat(read(RADIPPOOL + "dsl,10.1.0.2," + rest + "\n").vacant).containsExactly("line 2: 10.1.0.2 FREE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"infinity", "9999-12-31 00:00:00"})
    void leaseWithoutEnd_isPermanent(String expiry) throws IOException {
        assertThat(only(RADIPPOOL + "dsl,10.1.0.2,,," + expiry + ",ann,4\n"))
                .containsEntry("alloc_type", "permanent")
                .doesNotContainKey("expires_at");
    }

    @ParameterizedTest
    @CsvSource({"02aa.0000.0001, 4, 02:aa:00:00:00:01", "olt3 1/2, 4, olt3 1/2", "'', 4, 192.0.2.7/4", "'', 0, 10.1.0.2"
    })
    void leaseWithoutUserName_isKeptUnderAnotherName(String caller, String key, String name) throws IOException {
        RecordingSink sink = read(RADIPPOOL + "dsl,10.1.0.2,192.0.2.7," + caller + "," + LATE + ",," + key + "\n");

        assertThat(sink.cells().get(0)).containsEntry("subscriber_id", name);
        assertThat(sink.notes).anyMatch(note -> note.contains("without a subscriber"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"491701234567", "198.51.100.4", "olt3 eth 1/2/3", "00:00:00:00:00:00"})
    void callingStationThatIsNoMac_setsNone(String caller) throws IOException {
        RecordingSink sink = read(RADIPPOOL + "dsl,10.1.0.2,192.0.2.7," + caller + "," + LATE + ",ann,4\n");

        assertThat(sink.cells().get(0)).doesNotContainKey("mac");
    }

    @ParameterizedTest
    @CsvSource({
        "a=2Bb=23c@X.test, a+b#c@x.test",
        "a=3D2B, a=2B",
        "corp=5Cann, corp\\ann",
        "corp=5C=5Cann, corp\\ann",
        "a=5C=22b, a\"b",
        "j=C3=B6rg, jörg",
        "j=F6rg, jörg",
        "jörg=21, jörg!",
        "ann=00, ann",
        "id=41, id=41",
        "a+b=2B, a+b=2B",
        "a=1Bb, a=1Bb",
        "a=, a="
    })
    void userName_isUnescapedIfRlmSqlEscapedIt(String stored, String name) {
        assertThat(StoredAttributes.subscriber(stored)).isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void version4_followsTheStatus(boolean isOwnerMapped) throws IOException {
        String text = FR_IPPOOL + """
                dsl,10.1.0.2,ann,,2020-01-01 00:00:00,static
                dsl,10.1.0.3,bob,bng1,2040-01-01 00:00:00,declined
                dsl,10.1.0.4,eve,bng1,2040-01-01 00:00:00,disabled
                dsl,10.1.0.5,0,,2040-01-01 00:00:00,dynamic
                dsl,10.1.0.6,0,,2020-01-01 00:00:00,static
                pd,2001:db8:0:100::/56,02-AA-00-00-00-01,bng1,2040-01-01 00:00:00,dynamic
                """;
        ReadOptions options = new ReadOptions(isOwnerMapped ? Map.of("subscriber_id", "owner") : Map.of(), false);

        RecordingSink sink = RecordingSink.read(new FreeRadiusReader(), text, options);

        assertThat(sink.vacant)
                .containsExactly(
                        "line 3: 10.1.0.3 WITHHELD",
                        "line 4: 10.1.0.4 WITHHELD",
                        "line 5: 10.1.0.5 FREE",
                        "line 6: 10.1.0.6 WITHHELD");
        assertThat(sink.cells().get(0))
                .containsEntry("subscriber_id", "ann")
                .containsEntry("alloc_type", "permanent")
                .doesNotContainKey("expires_at");
        assertThat(sink.cells().get(1))
                .containsEntry("ip", "2001:db8:0:100::/56")
                .containsEntry("subscriber_id", "02:aa:00:00:00:01")
                .containsEntry("gateway_id", "bng1");
    }

    @Test
    void dhcpippool_namesTheMacInAClientIdentifier_andReadsStatusIds() throws IOException {
        RecordingSink sink = read("""
                pool_name,framedipaddress,pool_key,gateway,expiry_time,status_id
                lan,10.1.0.2,0x0102aa00000001,0.0.0.0,2040-01-01 00:00:00,1
                lan,10.1.0.3,0xff0102,192.0.2.7,2020-01-01 00:00:00,2
                lan,10.1.0.4,02:aa:00:00:00:03,,2040-01-01 00:00:00,3
                lan,10.1.0.5,,,2020-01-01 00:00:00,1
                """);

        assertThat(sink.cells().get(0))
                .containsEntry("subscriber_id", "02:aa:00:00:00:01")
                .containsEntry("mac", "02:aa:00:00:00:01")
                .containsEntry("gateway_id", "");
        assertThat(sink.cells().get(1))
                .containsEntry("subscriber_id", "0xff0102")
                .containsEntry("alloc_type", "permanent");
        assertThat(sink.vacant).containsExactly("line 4: 10.1.0.4 WITHHELD", "line 5: 10.1.0.5 FREE");
    }

    @Test
    void selectionOfColumns_keepsTheMeaningOfTheRest() throws IOException {
        assertThat(only("address,owner,expiry_time,status\n10.1.0.2,ann,2020-01-01 00:00:00,static\n"))
                .containsEntry("alloc_type", "permanent");
        assertThat(only("framedipaddress,nasipaddress,pool_key,expiry_time\n10.1.0.2,192.0.2.7,4," + LATE + "\n"))
                .containsEntry("subscriber_id", "192.0.2.7/4");
    }

    @Test
    void addedNexusColumns_areRead() throws IOException {
        assertThat(only("framedipaddress,username,expiry_time,circuit_id,iaid\n10.1.0.2,ann,,olt3,7\n"))
                .containsEntry("circuit_id", "olt3")
                .containsEntry("iaid", "7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"address,owner,expiry_time\n", "username,framedipaddress,acctstarttime\n"})
    void otherTables_areNotDetected(String header) {
        assertThat(ImportFormat.detect(header)).isEqualTo(ImportFormat.CSV);
    }

    static RecordingSink read(String text) throws IOException {
        assertThat(ImportFormat.detect(text.substring(0, Math.min(text.length(), 1 << 16))))
                .isEqualTo(ImportFormat.FREERADIUS);
        return RecordingSink.read(new FreeRadiusReader(), text);
    }

    private static Map<String, String> only(String text) throws IOException {
        RecordingSink sink = read(text);
        assertThat(sink.rows).hasSize(1);
        return sink.cells().get(0);
    }
}
