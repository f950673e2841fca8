package io.nexus.statemachine.model;

/**
 * Quotes a caller's text for a message. It truncates the text and masks characters that could forge a log line.
 * Stored rejections contain the result, so it never changes; the command log fixtures hold it.
 */
public final class Quoted {
    private static final int LENGTH_MAX = 64;

    private Quoted() {}

    public static String of(String text) {
        StringBuilder quoted = new StringBuilder(LENGTH_MAX + 5).append('\'');
        for (int i = 0; i < Math.min(text.length(), LENGTH_MAX); i++) {
            char c = text.charAt(i);
            quoted.append(
                    Character.isISOControl(c) || Character.isSurrogate(c) || c == '\u2028' || c == '\u2029' ? '?' : c);
        }
        return quoted.append(text.length() > LENGTH_MAX ? "...'" : "'").toString();
    }
}
