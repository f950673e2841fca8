package io.nexus.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.validation.ImportFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Import files of every format: decoding, detection, reading and validation give rows or a short refusal. */
final class ImportFileFuzzer {
    private static final Map<String, PoolSpec> POOLS = Map.of(
            "a",
            PoolSpec.newBuilder()
                    .setId("a")
                    .setCidr("10.0.0.0/24")
                    .setSpace("default")
                    .build());

    static Stream<byte[]> seeds() {
        return Inputs.of(
                "sep=;\nTitle\nsubscriber_id;ip;expires_at;status\n\"'=a\";10.0.0.9;2034-01-21 10:00;\"x\ny\"\n",
                "id,cidr,dns,metadata\nb,10.0.1.0/24,10.0.1.1;10.0.1.2,k=v\n",
                "{\"pool\":{\"id\":\"b\",\"cidr\":\"::/48\",\"prefix_length\":56}}[{\"ip\":\"10.0.0.9\",\"user\":\"u\"}]",
                "{\"reservations\":[{\"ip\":\"10.0.0.9\",\"kind\":\"DUID\",\"name\":\"000300/3\"}],\"next\":null}",
                "IP Address,VRF,Status,Tenant\n10.0.0.9/24,Global,Active,t\n",
                "10.0.0.0/24\n\nip address,ip state,mac,owner\n10.0.0.9,,02:00:00:00:00:0a,\n",
                """
                address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,state
                10.0.0.9,02:00:00:00:00:0a,,60,2019895200,1,0,0,a&#x2c,0
                """,
                "lease 10.0.0.9 {\n ends 6 2034/01/21 10:00:00;\n binding state active;\n uid \"\\001a\";\n}\n",
                "/ip dhcp-server lease\nadd address=10.0.0.9 \\\n mac-address=02:00:00:00:00:0A comment=\"a\\\"b\"\n",
                "INSERT INTO radippool (pool_name,framedipaddress,expiry_time,username,pool_key)"
                        + " VALUES ('a','10.0.0.9','2034-01-21 10:00:00','u','1');\n");
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws IOException {
        ImportFile file = new ImportFile(
                new ImportFile.Settings(Map.of(), "", false, false, ZoneOffset.UTC, null, "", List.of(), false),
                POOLS,
                Map.of());
        try (SourceFile source = SourceFile.of(new ByteArrayInputStream(input), null)) {
            file.read(source, null);
        } catch (InvalidFileException refusal) {
            assertThat(refusal.getMessage()).hasSizeLessThan(3_000);
        }
    }
}
