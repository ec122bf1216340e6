package io.lockservice.server.logging;

import java.io.UncheckedIOException;
import java.io.UnsupportedEncodingException;
import java.util.Arrays;
import java.util.TimeZone;
import java.util.logging.ConsoleHandler;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Logger;

/** Sets the format of the log on standard error. */
public final class LogFormat {
    private static final String FORMAT = "java.util.logging.SimpleFormatter.format";

    private LogFormat() {}

    /**
     * Logs each record on one line, with the time in UTC, unless the user has configured logging. Control characters are
     * escaped in any case. Call this before anything is logged.
     */
    public static void useText() {
        if (System.getProperty(FORMAT) == null && System.getProperty("java.util.logging.config.file") == null) {
            TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
            System.setProperty(FORMAT, "%1$tFT%1$tT.%1$tLZ %4$s %3$s: %5$s%6$s%n");
        }
        for (Handler each : Logger.getLogger("").getHandlers()) {
            Formatter layout = each.getFormatter();
            if (layout != null && !(layout instanceof JsonLines)) {
                each.setFormatter(new PlainText(layout));
            }
        }
    }

    /** Logs each record as {@linkplain JsonLines JSON} from now on, in UTF-8 on every machine. */
    public static void useJson() {
        Arrays.stream(Logger.getLogger("").getHandlers())
                .filter(ConsoleHandler.class::isInstance)
                .forEach(LogFormat::useJson);
    }

    private static void useJson(Handler handler) {
        try {
            handler.setEncoding("UTF-8");
        } catch (UnsupportedEncodingException impossible) {
            throw new UncheckedIOException(impossible);
        }
        handler.setFormatter(new JsonLines());
    }
}
