package io.lockservice.server.http.resource.lock;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.resource.Replies;
import java.io.IOException;

/** {@code /v1/sequencers/check}: checks whether a sequencer is valid. */
public final class SequencersResource {
    /**
     * More than the longest sequencer: a name of 1,024 bytes, percent-encoded with three characters each, and four
     * numbers.
     */
    public static final int MAX_SEQUENCER_CHARS = 4096;

    private SequencersResource() {}

    public static void check(Exchange exchange) {
        long maxStaleMs = exchange.query().finishWithMaxStaleMs();
        exchange.withJson(fields -> {
            String text = fields.requiredText("sequencer", MAX_SEQUENCER_CHARS);
            fields.finish();
            Request.Read check = new Request.CheckSequencer(exchange.sequencer("sequencer", text));
            Replies.read(exchange, check, maxStaleMs, Reply.SequencerState.class, SequencersResource::state);
        });
    }

    private static void state(JsonGenerator json, Reply.SequencerState state) throws IOException {
        json.writeBooleanField("valid", state.reason() == null);
        if (state.reason() != null) {
            json.writeStringField("reason", state.reason().label());
            return;
        }
        json.writeStringField("name", state.sequencer().name());
        json.writeStringField("mode", state.sequencer().mode().label());
        json.writeNumberField("token", state.sequencer().token());
        json.writeNumberField("lockGeneration", state.sequencer().lockGeneration());
    }
}
