package io.nexus.cluster.membership.ring;

import java.util.Arrays;

/**
 * Assigns a fixed number of distinct columns to each row at minimum total cost, while using each column between a lower
 * and an upper number of times. It solves this as a minimum-cost flow, by successive shortest paths through the network
 * source → row → column → sink. Suitable only for small inputs (tens of rows and columns). Deterministic: ties go to
 * the lower row, then the lower column.
 */
final class MinCostAssignment {
    /** The cost of a pair that must never be chosen. */
    static final long FORBIDDEN = Long.MAX_VALUE;

    /**
     * The bonus for using a column that is below its floor. It exceeds the total cost of any solution, so floors take
     * priority.
     */
    private static final long BELOW_FLOOR_BONUS = 1L << 44;

    private static final long INFINITE = Long.MAX_VALUE / 4;

    private final long[][] cost;
    private final int columnFloor;
    private final int columnCapacity;
    private final boolean[][] chosen;
    private final int[] columnUse;

    private MinCostAssignment(long[][] cost, int columnFloor, int columnCapacity) {
        this.cost = cost;
        this.columnFloor = columnFloor;
        this.columnCapacity = columnCapacity;
        this.chosen = new boolean[cost.length][cost[0].length];
        this.columnUse = new int[cost[0].length];
    }

    /**
     * Computes the assignment.
     *
     * @param cost the cost by row and column: from 0 to below 2^35, or {@link #FORBIDDEN}
     * @param columnFloor the minimum number of uses of each column, which is met regardless of cost whenever possible
     * @return the chosen columns of each row
     * @throws IllegalArgumentException if no assignment fits the capacities
     */
    static boolean[][] choose(long[][] cost, int columnsPerRow, int columnFloor, int columnCapacity) {
        MinCostAssignment assignment = new MinCostAssignment(cost, columnFloor, columnCapacity);
        for (int round = 0; round < columnsPerRow; round++) {
            for (int row = 0; row < cost.length; row++) {
                assignment.addColumnTo(row);
            }
        }
        return assignment.chosen;
    }

    /**
     * Assigns one more column to the row along a shortest augmenting path. Other rows may swap columns but keep their
     * count.
     */
    private void addColumnTo(int row) {
        long[] rowCost = filled(cost.length);
        long[] columnCost = filled(columnUse.length);
        int[] rowFrom = new int[cost.length];
        int[] columnFrom = new int[columnUse.length];
        rowCost[row] = 0;
        while (relaxColumns(rowCost, columnCost, columnFrom)) {
            relaxRows(rowCost, columnCost, rowFrom);
        }
        int column = cheapestFree(columnCost);
        columnUse[column]++;
        while (true) {
            int from = columnFrom[column];
            chosen[from][column] = true;
            if (from == row) {
                return;
            }
            column = rowFrom[from];
            chosen[from][column] = false;
        }
    }

    private static long[] filled(int size) {
        long[] costs = new long[size];
        Arrays.fill(costs, INFINITE);
        return costs;
    }

    private boolean relaxColumns(long[] rowCost, long[] columnCost, int[] columnFrom) {
        boolean shorter = false;
        for (int row = 0; row < rowCost.length; row++) {
            for (int column = 0; column < columnCost.length && rowCost[row] < INFINITE; column++) {
                if (!chosen[row][column]
                        && cost[row][column] != FORBIDDEN
                        && rowCost[row] + cost[row][column] < columnCost[column]) {
                    columnCost[column] = rowCost[row] + cost[row][column];
                    columnFrom[column] = row;
                    shorter = true;
                }
            }
        }
        return shorter;
    }

    /** Relaxes the reverse edges: a row that gives up a chosen column saves that column's cost. */
    private void relaxRows(long[] rowCost, long[] columnCost, int[] rowFrom) {
        for (int row = 0; row < rowCost.length; row++) {
            for (int column = 0; column < columnCost.length; column++) {
                if (chosen[row][column]
                        && columnCost[column] < INFINITE
                        && columnCost[column] - cost[row][column] < rowCost[row]) {
                    rowCost[row] = columnCost[column] - cost[row][column];
                    rowFrom[row] = column;
                }
            }
        }
    }

    private int cheapestFree(long[] columnCost) {
        int best = -1;
        long bestCost = INFINITE;
        for (int column = 0; column < columnCost.length; column++) {
            long totalCost = columnCost[column] - (columnUse[column] < columnFloor ? BELOW_FLOOR_BONUS : 0);
            if (columnUse[column] < columnCapacity && columnCost[column] < INFINITE && totalCost < bestCost) {
                best = column;
                bestCost = totalCost;
            }
        }
        if (best < 0) {
            throw new IllegalArgumentException("no assignment fits the column capacities");
        }
        return best;
    }
}
