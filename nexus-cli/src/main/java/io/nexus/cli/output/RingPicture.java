package io.nexus.cli.output;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Draws the hash ring in plain text: one label per segment on a circle, clockwise from the top. */
public final class RingPicture {
    /** Fewer labels than this do not look like a circle. */
    public static final int LABELS_MIN = 8;

    private static final int RADIUS_MIN = 6;
    /** The approximate ratio of a character's height to its width. */
    private static final double ASPECT = 2.6;

    private RingPicture() {}

    /**
     * Returns the lines of the drawing.
     *
     * @param labels a short label for each segment, in ring order
     */
    public static List<String> draw(List<String> labels) {
        int radius = Math.max(RADIUS_MIN, labels.size() / 4 + 2);
        int widest = labels.stream().mapToInt(String::length).max().orElse(0);
        int width = (int) Math.ceil(2 * radius * ASPECT) + widest + 2;
        char[][] canvas = new char[2 * radius + 1][width];
        for (char[] line : canvas) {
            Arrays.fill(line, ' ');
        }
        for (int i = 0; i < labels.size(); i++) {
            double angle = 2 * Math.PI * (i + 0.5) / labels.size();
            int row = (int) Math.round(radius - radius * Math.cos(angle));
            int column = (int) Math.round(radius * ASPECT * (1 + Math.sin(angle)));
            String label = labels.get(i);
            for (int c = 0; c < label.length(); c++) {
                canvas[row][column + c] = label.charAt(c);
            }
        }
        List<String> lines = new ArrayList<>();
        for (char[] line : canvas) {
            lines.add(new String(line).stripTrailing());
        }
        return lines;
    }
}
