package io.nexus.cli.transfer.reader.freeradius;

import static io.nexus.cli.transfer.reader.freeradius.PoolTableTest.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.RecordingSink;
import io.nexus.cli.transfer.source.SourceLimits;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that dumps and client output of one table give the same rows, and that damaged ones are refused. */
class DatabaseOutputTest {
    private static final String INSERT = "INSERT INTO `radippool` (`framedipaddress`,`username`,`expiry_time`) VALUES ";
    private static final String TUPLE = "('10.1.0.2','ann','2040-05-06 07:08:09')";
    private static final String COPY = "COPY public.radippool (framedipaddress, username, expiry_time) FROM stdin;\n";
    private static final String TOO_LONG = "x".repeat(SourceLimits.ROW_CHARS_MAX + 1);

    static Stream<String> forms() {
        return Stream.of("""
                framedipaddress\tusername\texpiry_time
                10.1.0.2\td\\\\o'n;\t2040-05-06 07:08:09
                10.1.0.3\t\tNULL
                """, """
                framedipaddress|username|expiry_time
                10.1.0.2|d\\o'n;|2040-05-06 07:08:09
                10.1.0.3||
                (2 Zeilen)
                """, """
                MariaDB [radius]> select * from radippool;
                +-----------------+----------+-------+---------------------+
                | framedipaddress | username | note  | expiry_time         |
                +-----------------+----------+-------+---------------------+
                | 10.1.0.2        | d\\o'n;   | a | b | 2040-05-06 07:08:09 |
                | 10.1.0.3        |          |       | NULL                |
                +-----------------+----------+-------+---------------------+
                2 rows in set (0.001 sec)
                """, """
                 framedipaddress |     expiry_time     | username
                -----------------+---------------------+----------
                 10.1.0.2        | 2040-05-06 07:08:09 | d\\o'n;
                 10.1.0.3        |                     |
                (2 rows)

                """, """
                *************************** 1. row ***************************
                framedipaddress: 10.1.0.2
                       username: d\\o'n;
                    expiry_time: 2040-05-06 07:08:09
                *************************** 2. row ***************************
                framedipaddress: 10.1.0.3
                       username:
                    expiry_time: NULL
                """, """
                -[ RECORD 1 ]---+--------------------
                framedipaddress | 10.1.0.2
                username        | d\\o'n;
                expiry_time     | 2040-05-06 07:08:09
                -[ RECORD 2 ]---+--------------------
                framedipaddress | 10.1.0.3
                username        |
                expiry_time     |
                """, """
                /*M!999999\\- enable the sandbox mode */
                -- MariaDB dump 10.19
                /*!40103 SET TIME_ZONE='+00:00' */;
                INSERT INTO `radcheck` VALUES (1,'it\\'s; INSERT INTO radippool');
                CREATE TABLE `leases` (
                  `framedipaddress` varchar(15) NOT NULL DEFAULT '',
                  `kind` enum('a','b,)') COMMENT 'x',
                  `expiry_time` datetime DEFAULT current_timestamp(),
                  `username` varchar(64),
                  KEY `byname` (`username`,`kind`)
                ) ENGINE=InnoDB;
                REPLACE INTO `leases` VALUES ('10.1.0.2','a','2040-05-06 07:08:09',_binary 'd\\\\o\\'n;'),
                ('10.1.0.3','a',NULL,'');
                DELIMITER $$
                CREATE PROCEDURE p() BEGIN SELECT 1; INSERT INTO leases VALUES (a,b,c,d); END$$
                DELIMITER ;
                -- Dump completed
                """, """
                -- phpMyAdmin SQL Dump
                # it's a comment
                insert ignore into `db`.`radippool` (`username`, `framedipaddress`, `expiry_time`) values
                ("d\\\\o'n;", '10.1.0.2', '2040-05-06 07:08:09'),
                ('', '10.1.0.3', null);
                """, """
                -- PostgreSQL database dump
                \\restrict abc
                CREATE FUNCTION f() AS $_$ BEGIN 'x; UPDATE radippool SET a = 1; END $_$;
                COPY public.radcheck (id, value) FROM stdin;
                1\tit's
                \\.
                COPY public.radippool (framedipaddress, username, expiry_time) FROM stdin;
                10.1.0.2\td\\\\o'n;\t2040-05-06 07:08:09
                10.1.0.3\t\\N\t\\N
                \\.
                -- PostgreSQL database dump complete
                --
                \\unrestrict abc
                """, """
                SET standard_conforming_strings = on;
                CREATE TABLE "a"."radippool" (framedipaddress inet, username text, expiry_time timestamp(0));
                CREATE TABLE "b"."radippool" (username text, framedipaddress inet, expiry_time timestamp(0));
                INSERT INTO a.radcheck VALUES ('ends with \\');
                INSERT INTO a.radippool VALUES ('10.1.0.2'::inet, 'd\\o''n;', '2040-05-06 07:08:09');
                INSERT INTO b.radippool VALUES (E'', '10.1.0.3', NULL) ON CONFLICT DO NOTHING;
                """, """
                SET standard_conforming_strings = off;
                INSERT INTO public.radippool (framedipaddress, username, expiry_time) VALUES
                ('10.1.0.2', 'd\\\\o''n;', '2040-05-06 07:08:09'), ('10.1.0.3', '', NULL);
                """)
                .flatMap(text -> Stream.of(text, text.replace("\n", "\r\n")));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("forms")
    void everyForm_givesTheSameRows(String text) throws IOException {
        RecordingSink sink = read(text);

        assertThat(sink.cells())
                .containsExactly(
                        Map.of("ip", "10.1.0.2", "subscriber_id", "d\\o'n;", "expires_at", "2040-05-06 07:08:09"));
        assertThat(sink.vacant).singleElement().asString().endsWith("10.1.0.3 FREE");
        assertThat(sink.invalid).isEmpty();
        assertThat(sink.notes).noneMatch(note -> note.startsWith("Warning"));
    }

    static Stream<Arguments> faults() {
        return Stream.of(
                Arguments.of("INSERT INTO `radcheck` VALUES (1,'secret');", "no rows of a FreeRADIUS pool table"),
                Arguments.of("INSERT INTO `radippool` VALUES (1,'secret');", "--complete-insert"),
                Arguments.of("\nINSERT INTO `radcheck` VALUES (1,'secret", "line 2: The quoted text"),
                Arguments.of(INSERT + TUPLE, "cut off"),
                Arguments.of(INSERT + TUPLE + ",", "cut off"),
                Arguments.of(INSERT + TUPLE + ",\n('10.1.0.3'", "line 2: The row is never closed"),
                Arguments.of(INSERT + TUPLE + "\n" + TUPLE + ";", "line 2: Expected a comma"),
                Arguments.of(INSERT + TUPLE + ";\n/* secret", "line 2: The comment"),
                Arguments.of(INSERT + TUPLE + ";\nUPDATE radippool SET username = '';", "line 2: An import cannot"),
                Arguments.of(INSERT + "('" + TOO_LONG + "');", "longer than"),
                Arguments.of(INSERT + "(" + ",".repeat(2_000) + ");", "more than 1024 columns"),
                Arguments.of(COPY + "10.1.0.2\tann\t\\N\n", "cut off"),
                Arguments.of(COPY + TOO_LONG + "\n\\.\n", "line 2: The row is longer"),
                Arguments.of(" framedipaddress | pool_key\n---+---\n 10.1.0.2 | 4\n(2 rows)\n", "row count is 2"));
    }

    @ParameterizedTest(name = "{index}: {1}")
    @MethodSource("faults")
    void fault_isRefusedWithoutQuotingTheFile(String text, String message) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(InvalidFileException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret");
    }

    @Test
    void limit_appliesToARow_notToALineOrAnotherTable() throws IOException {
        RecordingSink sink = read("INSERT INTO `files` VALUES ('" + TOO_LONG + "');\n" + INSERT
                + (TUPLE + ",").repeat(30_000) + TUPLE + ";");

        assertThat(sink.rows).hasSize(30_001).allMatch(row -> row.position().line() == 2);
        assertThat(sink.notes).containsExactly("Tables read: radippool.");
    }

    @Test
    void timestampColumn_isInTheZoneOfTheDump() throws IOException {
        RecordingSink sink = read("""
                /*!40103 SET TIME_ZONE='+00:00' */;
                CREATE TABLE `radippool` (`framedipaddress` text, `username` text, `expiry_time` timestamp NULL);
                """ + INSERT + TUPLE + ",('10.1.0.3','bob',NULL);");

        assertThat(sink.cells())
                .extracting(cells -> cells.get("expires_at"))
                .containsExactly("2040-05-06 07:08:09+00:00");
    }

    @Test
    void rowWithTooFewValues_isInvalid() throws IOException {
        assertThat(read(INSERT + "\n('10.1.0.2','ann');").invalid)
                .containsExactly("line 2: The row has 2 values, but the table has 3 columns.");
    }

    @Test
    void dumpThatEndsBetweenStatements_getsAWarning() throws IOException {
        assertThat(read("-- MySQL dump 10.13\n" + INSERT + TUPLE + ";\n").notes)
                .anyMatch(note -> note.contains("may be cut off"));
    }
}
