package io.lockservice.sim.cluster;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.replica.Message;
import io.lockservice.replica.MessageCodec;
import io.lockservice.replica.line.Lane;
import io.lockservice.replica.line.Pieces;
import io.lockservice.replica.line.SendQueue;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** One direction of a link with a bandwidth. It keeps its order, and has the production queue at one end and its pieces at the other. */
final class SlowLine {
    /** See {@link SendQueue#SendQueue} for {@code leastEnvelopeBytes}. */
    record Speed(long bytesPerSecond, long delayNanos, int leastEnvelopeBytes) {}

    private final Scheduler scheduler;
    private final Speed speed;
    private final BooleanSupplier losesEnvelope;
    private final Consumer<Message> destination;
    private final SendQueue queue;
    private final Pieces pieces = new Pieces();
    private boolean isSending;
    private long carriedBytes;

    SlowLine(Scheduler scheduler, Speed speed, BooleanSupplier losesEnvelope, Consumer<Message> destination) {
        this.scheduler = scheduler;
        this.speed = speed;
        this.losesEnvelope = losesEnvelope;
        this.destination = destination;
        queue = new SendQueue(speed.leastEnvelopeBytes());
    }

    void send(Message message) {
        if (message.outdatesProposals()) {
            queue.dropProposals();
        }
        WireWriter out = new WireWriter();
        MessageCodec.write(message, out);
        queue.add(out.toBytes(), Lane.of(message, out.length()), message.subject(), scheduler.now() / MS);
        if (!isSending) {
            isSending = true;
            scheduler.after(0, this::sendNext);
        }
    }

    void close() {
        queue.clear();
    }

    long carriedBytes() {
        return carriedBytes;
    }

    private void sendNext() {
        isSending = queue.bytes() > 0;
        if (isSending) {
            List<byte[]> envelope = queue.take(scheduler.now() / MS);
            long bytes = envelope.stream().mapToLong(each -> each.length).sum();
            long nanos = bytes * 1_000 * MS / speed.bytesPerSecond();
            carriedBytes += bytes;
            scheduler.after(nanos, this::sendNext);
            if (!losesEnvelope.getAsBoolean()) {
                scheduler.after(nanos + speed.delayNanos(), () -> envelope.forEach(this::arrived));
            }
        }
    }

    private void arrived(byte[] bytes) {
        Message whole = pieces.join(MessageCodec.read(new WireReader(bytes)));
        if (whole != null) {
            destination.accept(whole);
        }
    }
}
