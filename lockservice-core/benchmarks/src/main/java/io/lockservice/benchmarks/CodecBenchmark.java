package io.lockservice.benchmarks;

import io.lockservice.log.ProposalNumber;
import io.lockservice.log.Value;
import io.lockservice.paxos.PaxosMessage;
import io.lockservice.replica.Message;
import io.lockservice.replica.MessageCodec;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Messages between replicas: a proposal with several commands of 300 bytes. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class CodecBenchmark {
    /** Commands in the proposal. */
    @Param({"1", "64"})
    public int commands;

    private final WireWriter out = new WireWriter();
    private Message message = new Message.HeapFull();
    private byte[] written = {};

    /** Builds the proposal. */
    @Setup
    public void build() {
        Value value = Value.batch(Collections.nCopies(commands, new byte[300]));
        message = new Message.Consensus(new PaxosMessage.Accept(new ProposalNumber(1, 1), 1, 1, value, 0));
        written = write().toBytes();
    }

    /** Encodes it with a writer that is used again, as the bus does. */
    @Benchmark
    public WireWriter write() {
        out.clear();
        MessageCodec.write(message, out);
        return out;
    }

    /** Decodes it. */
    @Benchmark
    public Message read() {
        return MessageCodec.read(new WireReader(written));
    }
}
