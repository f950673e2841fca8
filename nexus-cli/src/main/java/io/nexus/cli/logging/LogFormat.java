package io.nexus.cli.logging;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** The formats in which a node can write its log to the console. */
public enum LogFormat {
    TEXT,
    JSON;

    public static final String VARIABLE = "NEXUS_LOG_FORMAT";

    /** Returns the format that the environment selects, or empty if it names an unknown one. */
    public static Optional<LogFormat> of(Map<String, String> environment) {
        return switch (environment.getOrDefault(VARIABLE, "").toLowerCase(Locale.ROOT)) {
            case "", "text" -> Optional.of(TEXT);
            case "json" -> Optional.of(JSON);
            default -> Optional.empty();
        };
    }

    /** Applies this format to every console appender of the process. Text keeps the configured encoders. */
    public void apply() {
        if (this == TEXT) {
            return;
        }
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        JsonLineEncoder encoder = new JsonLineEncoder();
        encoder.setContext(context);
        encoder.start();
        context.getLoggerList()
                .forEach(logger -> logger.iteratorForAppenders().forEachRemaining(appender -> {
                    if (appender instanceof ConsoleAppender<ILoggingEvent> console) {
                        console.setEncoder(encoder);
                    }
                }));
        // The default handler prints a stack trace as plain text.
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, failure) -> LoggerFactory.getLogger(LogFormat.class).error("Uncaught exception", failure));
    }
}
