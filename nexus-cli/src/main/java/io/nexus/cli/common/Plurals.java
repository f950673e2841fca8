package io.nexus.cli.common;

/** Formats a count with its noun in the singular or plural. */
public final class Plurals {
    private Plurals() {}

    /** Returns "1 pool" or "2 pools", for a noun whose plural adds an "s". */
    public static String count(long count, String noun) {
        return count(count, noun, noun + "s");
    }

    public static String count(long count, String singular, String plural) {
        return count + " " + (count == 1 ? singular : plural);
    }
}
