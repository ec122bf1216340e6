package io.lockservice.server.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.codec.ReplyCodec;
import io.lockservice.api.codec.RequestCodec;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.log.Configuration;
import io.lockservice.log.ConfigurationCodec;
import io.lockservice.log.Value;
import io.lockservice.replica.Message;
import io.lockservice.replica.MessageCodec;
import io.lockservice.wire.WireException;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** What replicas send each other, and what they write into the log. What is accepted can be written and read again. */
class CodecsFuzzTest {
    private static final int INPUTS = 10_000;

    @Test
    void messages() {
        fuzz(
                Message.class,
                message -> {
                    WireWriter out = new WireWriter();
                    MessageCodec.write(message, out);
                    return out.toBytes();
                },
                bytes -> whole(bytes, MessageCodec::read));
    }

    @Test
    void aStatWithTimesThatWouldNotBeWrittenAgainIsRefused() {
        byte[] message = HexFormat.of()
                .parseHex(
                        "0300808080808080808080010000ffffffffffffffffff01ffffffff07040e0002020000070007ffffffffffffffff7f"
                                + "ffffffffffffffff01030000ffffffffffffffffff0180808080808080808000010001");
        assertThrows(WireException.class, () -> whole(message, MessageCodec::read));
    }

    @Test
    void commands() {
        fuzz(Command.class, CommandCodec::encode, CommandCodec::decode);
    }

    @Test
    void calls() {
        fuzz(ClientCall.class, RequestCodec::encode, RequestCodec::decode);
    }

    @Test
    void answers() {
        fuzz(Answer.class, ReplyCodec::encode, ReplyCodec::decode);
    }

    @Test
    void configurations() {
        fuzz(
                Configuration.class,
                configuration -> {
                    WireWriter out = new WireWriter();
                    ConfigurationCodec.write(out, configuration);
                    return out.toBytes();
                },
                bytes -> whole(bytes, ConfigurationCodec::read));
    }

    @Test
    void values() {
        List<byte[]> examples = List.of(
                Value.NO_OP.bytes(),
                Value.batch(List.of(new byte[] {1, 2}, new byte[300])).bytes(),
                Value.reconfigure(new Configuration(List.of())).bytes());
        Fuzz.run(INPUTS, examples, WireException.class, bytes -> {
            Value value = Value.ofBytes(bytes);
            value.configuration();
            value.commands();
        });
    }

    private static <T> T whole(byte[] bytes, Function<WireReader, T> read) {
        WireReader in = new WireReader(bytes);
        T value = read.apply(in);
        in.expectEnd();
        return value;
    }

    private static <T> void fuzz(Class<T> type, Function<T, byte[]> encode, Function<byte[], T> decode) {
        Fuzz.run(INPUTS, AnyValue.encoded(type, encode, decode), WireException.class, bytes -> {
            T value = decode.apply(bytes);
            assertEquals(value, decode.apply(encode.apply(value)));
        });
    }
}
