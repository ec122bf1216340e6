package io.lockservice.server.http.channel;

import io.lockservice.server.http.exchange.Carrier;
import io.lockservice.text.JsonBytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The headers of a reply on a channel. The headers that nearly every reply has are kept as numbers until they are written. Not
 * thread-safe.
 */
final class ReplyHeaders {
    /** Names and values, alternating. */
    private final List<String> texts = new ArrayList<>(0);

    private boolean hasState;
    private long revision;
    private long epoch;
    private int replica;

    ReplyHeaders add(String name, String value) {
        texts.add(name);
        texts.add(value);
        return this;
    }

    /** See {@link Carrier#state}. */
    void state(long ofRevision, long ofEpoch, int ofReplica) {
        hasState = true;
        revision = ofRevision;
        epoch = ofEpoch;
        replica = ofReplica;
    }

    /** Adds the headers as a JSON object, with a Content-Type unless {@code type} is null. */
    void write(JsonBytes to, @Nullable String type) {
        int empty = to.plain("{").length();
        for (int i = 0; i < texts.size(); i += 2) {
            name(to, empty, texts.get(i)).quoted(texts.get(i + 1));
        }
        if (hasState) {
            name(to, empty, Carrier.REVISION).plain("\"").number(revision).plain("\"");
            name(to, empty, Carrier.EPOCH).plain("\"").number(epoch).plain("\"");
            name(to, empty, Carrier.REPLICA).plain("\"").number(replica).plain("\"");
        }
        if (type != null) {
            name(to, empty, "Content-Type").quoted(type);
        }
        to.plain("}");
    }

    /** {@code empty} is the length of the text without any header. */
    private static JsonBytes name(JsonBytes to, int empty, String name) {
        return to.plain(to.length() == empty ? "" : ",").quoted(name).plain(":");
    }
}
