package io.nexus.statemachine.compat;

import java.util.stream.LongStream;

/**
 * The seeds from which {@link CommandLogGenerator} writes its logs.
 *
 * <p>A workload runs with its first seeds and with selected ones. The selected seeds come from mutation testing: each gives
 * a log whose replay detects a changed condition in the handlers that few seeds detect. A change to a workload makes its
 * selected seeds ordinary ones, and does not affect the released logs.
 */
final class WorkloadSeeds {
    private WorkloadSeeds() {}

    static LongStream sessions() {
        return firstAnd(
                400, 409, 410, 416, 421, 422, 423, 437, 439, 443, 452, 453, 469, 473, 480, 486, 502, 517, 538, 541, 543,
                557, 561, 565, 566, 568, 580, 589, 591, 615, 633, 636, 639, 640, 649, 664, 673, 681, 691, 694, 722, 732,
                743, 749, 750, 766, 768, 772, 775, 800, 811, 842, 869, 873, 878, 887, 904, 917, 919, 932, 942, 965, 979,
                1007, 1012, 1014, 1019, 1020, 1067, 1071, 1074, 1093, 1121, 1133, 1170, 1174, 1204, 1210, 1253, 1265,
                1281, 1286, 1316, 1363, 1443, 1478, 1491, 1496, 1516, 1550, 1570, 1602, 1607, 1615, 1643, 1665, 1688,
                1697, 1719, 1738, 1741, 1747, 1842, 1858, 1976, 2014, 2042, 2054, 2192, 2344, 2362, 2542, 2580, 2583,
                2626, 2804, 2877, 2898, 2984, 3013, 3041, 3116, 3168, 3186, 3259, 3330, 3466, 3510, 3531, 3573, 3854,
                3970, 3995, 4045, 4148, 4440, 4544, 4549, 4750, 4893, 5028, 5122, 5461, 5507, 5621, 5741, 5816, 5851,
                6036, 6057, 6179, 6222, 6313, 6315, 6441, 6454, 6932);
    }

    static LongStream liveness() {
        return firstAnd(80, 149, 163, 281, 390, 717, 828);
    }

    static LongStream prefixes() {
        return firstAnd(
                50, 54, 55, 56, 59, 64, 67, 83, 100, 103, 108, 170, 181, 252, 272, 281, 286, 433, 475, 595, 619);
    }

    /** The logs of earlier releases hold the lower seeds. */
    static LongStream mixed() {
        return LongStream.rangeClosed(13, 15);
    }

    private static LongStream firstAnd(int count, long... selected) {
        return LongStream.concat(LongStream.rangeClosed(1, count), LongStream.of(selected));
    }
}
