package io.lockservice.client.cli.history;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.api.history.Moment;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.protocol.UtcTime;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads past moments as people type them, and writes them so that they mean the same everywhere and later. */
public final class Moments {
    /** The label of an option that takes a moment. */
    public static final String LABEL = "REVISION|TIME";

    /** The forms, for the help and for errors. */
    public static final String FORMS =
            "a revision, or a time such as 2027-01-31T08:05:00Z, '2027-01-31 09:05', 09:05 or 10m (ago)";

    private static final String DATE = "\\d{4}-\\d\\d-\\d\\d";

    /** The hour has two digits, because 2:30 may mean the afternoon. */
    private static final Pattern TIME = Pattern.compile("(?:(?<date>" + DATE + ")[T ])?"
            + "(?<time>\\d\\d:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?) ?(?<zone>Z|UTC|GMT|[+-]\\d\\d(?::?\\d\\d)?)?");

    /** A time from the cell can be a little ahead of this machine's clock. */
    private static final long AHEAD_MS = 60_000;

    private Moments() {}

    /** Reads the value of an option, and tells the user which time that is. */
    public static Moment read(Shell shell, String option, String text) {
        ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
        Moment moment = parse(option, text, now);
        if (moment.isTime() && !shell.json()) {
            shell.console().note(option + " means " + understood(moment, now.getZone()));
        }
        return moment;
    }

    /** Throws a usage error unless {@code given} is one past moment. A time without a zone has that of {@code now}. */
    static Moment parse(String option, String given, ZonedDateTime now) {
        String text = given.replaceAll("\\h+", " ").strip();
        if (text.matches("\\d{1,18}")) {
            return Moment.ofRevision(Long.parseLong(text));
        }
        try {
            long ms = ms(text, now);
            if (ms > now.toInstant().toEpochMilli() + AHEAD_MS) {
                throw new DateTimeException("means " + understood(Moment.ofTime(ms), now.getZone())
                        + ", which is in the future; check the date and the zone");
            } else if (ms < 0) {
                throw new DateTimeException("is before 1970; give a later time");
            }
            return Moment.ofTime(ms);
        } catch (DateTimeException wrong) {
            throw CommandFailure.usage(option + ": '" + given + "' " + wrong.getMessage());
        }
    }

    private static long ms(String text, ZonedDateTime now) {
        long agoMs = Durations.withUnitsMs(text.replaceFirst("^-| ago$", ""));
        Matcher time = TIME.matcher(text.toUpperCase(Locale.ROOT));
        if (agoMs >= 0) {
            return now.toInstant().toEpochMilli() - agoMs;
        } else if (time.matches()) {
            return ms(time, now);
        } else if (text.matches(DATE)) {
            throw new DateTimeException("is a whole day; add a time, as in '" + text + " 00:00'");
        } else if (text.matches("\\d+\\.\\d+")) {
            throw new DateTimeException("looks like a version for --if-match; give a revision from `lockctl history`");
        }
        throw new DateTimeException("is not " + FORMS);
    }

    private static long ms(Matcher time, ZonedDateTime now) {
        ZoneId zone;
        LocalDateTime local;
        try {
            zone = time.group("zone") == null ? now.getZone() : ZoneId.of(time.group("zone"));
            local = LocalDateTime.of(
                    time.group("date") == null
                            ? now.withZoneSameInstant(zone).toLocalDate()
                            : LocalDate.parse(time.group("date")),
                    LocalTime.parse(time.group("time").replace(',', '.')));
        } catch (DateTimeException wrong) {
            throw new DateTimeException("is a time that does not exist; check its numbers", wrong);
        }
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
        if (offsets.size() != 1) {
            throw new DateTimeException(
                    (offsets.isEmpty() ? "was left out" : "came twice") + " when the clocks changed in " + zone
                            + "; add an offset such as " + zone.getRules().getOffset(local));
        }
        return local.toInstant(offsets.getFirst()).toEpochMilli();
    }

    /** A time in UTC, and also in {@code zone} if that differs. */
    static String understood(Moment time, ZoneId zone) {
        ZonedDateTime local = Instant.ofEpochMilli(time.value()).atZone(zone);
        return argument(time)
                + (local.getOffset().equals(ZoneOffset.UTC)
                        ? ""
                        : String.format(Locale.ROOT, " (%1$tF %1$tT in %2$s)", local, zone));
    }

    /** The moment for a command line. */
    static String argument(Moment moment) {
        return moment.isTime() ? UtcTime.format(moment.value()) : Long.toString(moment.value());
    }

    /** The moment for a sentence. */
    static String text(Moment moment) {
        return (moment.isTime() ? "" : "revision ") + argument(moment);
    }

    /** The moment as the HTTP API writes it. */
    public static ObjectNode json(Moment moment) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        return moment.isTime() ? json.put("time", argument(moment)) : json.put("revision", moment.value());
    }
}
