package io.lockservice.client.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.WriteOption;
import io.lockservice.client.ClientFixture;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Pending;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.internal.session.SessionKeeper;
import io.lockservice.client.virtual.ReplicaMode;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CancelledWriteTest {
    private static final String NAME = "/ls/local/x";

    private final ClientFixture fixture = new ClientFixture();
    private final LockServiceClient client = fixture.client();
    private final SessionKeeper sessions = new SessionKeeper(client, SessionOptions.named("writer"));
    private final Files files = new Files(new Calls(client, "", false), sessions);

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void isNotRetriedWhenTheCellReturns(boolean isEphemeral, boolean hasSession) {
        if (hasSession) {
            fixture.now(sessions.current());
        }
        fixture.network.all(ReplicaMode.REFUSING);
        Pending<String> write =
                files.write(NAME, Buffer.buffer("x"), isEphemeral ? List.of(WriteOption.ephemeral()) : List.of());
        fixture.time.advanceMs(100);
        write.cancel();

        fixture.network.all(ReplicaMode.UP);
        fixture.time.advanceMs(5_000);
        assertEquals(Optional.empty(), fixture.now(files.read(NAME).future()));
    }
}
