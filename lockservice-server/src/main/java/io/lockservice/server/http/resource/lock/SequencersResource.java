package io.lockservice.server.http.resource.lock;

import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.resource.Replies;
import tools.jackson.core.JsonGenerator;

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

    private static void state(JsonGenerator json, Reply.SequencerState state) {
        json.writeBooleanProperty("valid", state.reason() == null);
        if (state.reason() != null) {
            json.writeStringProperty("reason", state.reason().label());
            return;
        }
        json.writeStringProperty("name", state.sequencer().name());
        json.writeStringProperty("mode", state.sequencer().mode().label());
        json.writeNumberProperty("token", state.sequencer().token());
        json.writeNumberProperty("lockGeneration", state.sequencer().lockGeneration());
    }
}
