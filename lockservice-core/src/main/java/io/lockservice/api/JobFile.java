package io.lockservice.api;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A file that contains the record of a scheduled job. The state machine only indexes these files, which it recognises by the start of their
 * content. The server interprets them.
 *
 * @param token the fencing token of the current holder of the file's lock, or 0 if the lock is free
 */
public record JobFile(Name name, Content content, long token) {
    /** The first field of a record. Its value is the version of the record's format. */
    public static final String FORMAT_FIELD = "lockserviceJob";

    private static final byte[] START = ("{\"" + FORMAT_FIELD + "\":").getBytes(UTF_8);

    /** Returns whether the content begins like the record of a job. */
    public static boolean isRecord(Content content) {
        return content.startsWith(START);
    }
}
