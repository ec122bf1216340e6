package io.lockservice.server.http.resource.lock;

import io.lockservice.api.Answer;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Sequencer;
import io.lockservice.server.http.exchange.Exchange;
import io.lockservice.server.http.exchange.Query;

/** {@code /v1/sequencers/check}: checks whether a sequencer is valid. */
public final class SequencersResource {
    /**
     * More than the longest sequencer: a name of 1,024 bytes, percent-encoded with three characters each, and four
     * numbers.
     */
    public static final int MAX_SEQUENCER_CHARS = 4096;

    private SequencersResource() {}

    public static void check(Exchange exchange) {
        Query query = exchange.query();
        long maxStaleMs = query.maxStaleMs();
        query.finish();
        exchange.withJson(fields -> {
            String text = fields.requiredText("sequencer", MAX_SEQUENCER_CHARS);
            fields.finish();
            Sequencer sequencer = exchange.sequencer("sequencer", text);
            exchange.read(
                    new Request.CheckSequencer(sequencer),
                    maxStaleMs,
                    Reply.SequencerState.class,
                    (answer, state) -> checked(exchange, answer, state));
        });
    }

    private static void checked(Exchange exchange, Answer answer, Reply.SequencerState state) {
        exchange.sendJson(200, answer, json -> {
            json.writeBooleanField("valid", state.reason() == null);
            if (state.reason() != null) {
                json.writeStringField("reason", state.reason().label());
                return;
            }
            json.writeStringField("name", state.sequencer().name());
            json.writeStringField("mode", state.sequencer().mode().label());
            json.writeNumberField("token", state.sequencer().token());
            json.writeNumberField("lockGeneration", state.sequencer().lockGeneration());
        });
    }
}
