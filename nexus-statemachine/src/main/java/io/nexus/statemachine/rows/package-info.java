/**
 * Defines the keys, values and indexing of a segment's rows, which have the same format in the store and in the feed.
 * The package consists of stateless functions and immutable records that any thread may use.
 *
 * <pre>
 * key (big-endian, so that rows sort by kind, then pool instance, then unit)      value (leading byte: version)
 * +------+---------------+-----------+
 * | 0x01 | instance u32  |                POOL        {@link io.nexus.statemachine.rows.PoolRow}
 * +------+---------------+
 * | 0x02 | instance u32  |                COUNTERS    {@link io.nexus.statemachine.rows.CountersRow}
 * +------+---------------+-----------+
 * | 0x03 | instance u32  | unit u32  |    ALLOCATION  {@link io.nexus.statemachine.rows.UnitRow}
 * +------+---------------+-----------+
 * | 0x04 | seq u64                   |    RECENT      {@link io.nexus.statemachine.rows.RecentRow}
 * +------+---------------------------+
 * | 0x05 |                                BRANCHES    {@link io.nexus.statemachine.rows.BranchesRow}
 * +------+
 * | 0x11 | instance u32  | unit u32  | ended ms u64 |   HISTORY  {@link io.nexus.statemachine.rows.HistoryRow}
 * +------+---------------+-----------+--------------+
 * | 0x12 | instance u32  | unit u32  |    RESERVATION {@link io.nexus.statemachine.rows.ReservationRow}
 * +------+---------------+-----------+
 * | 0x16 | instance u32  | unit u32  | ended ms u64 |   PAST_RESERVATION {@link io.nexus.statemachine.rows.ReservationRow}
 * +------+---------------+-----------+--------------+
 * | 0x15 |                                RECOVERY    {@link io.nexus.statemachine.rows.RecoveryRow}
 * +------+
 * | 0x14 | instance u32  |                CUTOFFS     {@link io.nexus.statemachine.rows.CutoffsRow}
 * +------+---------------+
 * | 0x17 | instance u32  | digest 16 B |  BNG         {@link io.nexus.statemachine.rows.BngRow}
 * +------+---------------+-------------+
 * | 0x18 |                                EXPIRY_GUARD {@link io.nexus.statemachine.rows.ExpiryGuardRow}
 * | 0x1E |                                CLOCK       {@link io.nexus.statemachine.rows.ClockRow}
 * | 0x10 |                                RESTARTS    {@link io.nexus.statemachine.codec.RestartCodec}
 * | 0x0E | tenant u64 | gateway id |                   SYNC         {@link io.nexus.statemachine.rows.SyncRow}
 * | 0x0F | tenant u64 | gateway id | number u32 |      TABLE_PAGE   {@link io.nexus.statemachine.rows.TablePageRow}
 * +------+---------------+-----------+
 * | 0x19 | instance u32  | unit u32  |    BLOCK       {@link io.nexus.statemachine.rows.BlockRow}
 * +------+---------------+-----------+
 * | 0x1A | instance u32  |                RESTORATION {@link io.nexus.statemachine.rows.RestorationRow}
 * +------+---------------+
 * | 0x1B | instance u32  |                BLOCK_SUMMARY {@link io.nexus.statemachine.rows.BlockSummaryRow}
 * | 0x1C | instance u32  |                LEARNING    {@link io.nexus.statemachine.rows.LearningRow}
 * | 0x0D | instance u32  |                AWAITED_TABLES {@link io.nexus.statemachine.rows.AwaitedTablesRow}
 * | 0x0B | instance u32  | label     |    OPT_IN      {@link io.nexus.statemachine.rows.OptInRow}
 * | 0x0A | 0 u32         | label     |    IDLE_OPT_INS {@link io.nexus.statemachine.rows.IdleOptInsRow}
 * | 0x07 | 0 u32 | instance u32 | tenant u64 | label |  TABLE_FAILURE {@link io.nexus.statemachine.rows.TableFailureRow}
 * | 0x0C | instance u32  | unit u32  |    REUSE_WAIT  {@link io.nexus.statemachine.rows.ReuseWaitRow}
 * | 0x1D | instance u32  | [unit u32 | ended ms u64] |  HISTORY_NOTE {@link io.nexus.statemachine.rows.HistoryNoteRow}
 * | 0x1F | instance u32  | unit, hash     COLLISION   {@link io.nexus.statemachine.rows.CollisionRow}
 * +------+---------------+
 * | 0x13 | group u32     |                REVISION    of a pool group, in its home segment, u32
 * +------+---------------+--------------+
 * | 0x13 | group u32     | holder 16 B  | GROUP_BINDING {@link io.nexus.statemachine.rows.BindingRow}
 * +------+---------------+--------------+
 * | 0x21 |                                PLAN         \
 * | 0x22 | instance u32  |                ENTRY         } meta group, see the catalogue
 * | 0x23 |                                NEXT_INSTANCE/
 * +------+
 * </pre>
 */
@NullMarked
package io.nexus.statemachine.rows;

import org.jspecify.annotations.NullMarked;
