package io.lockservice.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.cli.shell.CellOptions;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.vertx.core.Promise;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After an error on the event loop, operations in progress never complete. No command may wait for them. */
class BrokenLoopTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anErrorOnTheEventLoopEndsTheWait(boolean hasVertx) {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        Console console = new Console(InputStream.nullInputStream(), nowhere, nowhere, Map.of(), false);
        Shell shell = new Shell(console, new CellOptions());
        try (LockServiceClient client = hasVertx ? shell.connectWithVertx(true) : shell.connect()) {
            client.loop().execute(() -> {
                throw new NoClassDefFoundError("io/lockservice/Replaced");
            });
            CommandFailure failure = assertThrows(
                    CommandFailure.class, () -> shell.await(Promise.promise().future()));
            assertEquals(ExitStatus.REFUSED, failure.status());
            assertTrue(String.valueOf(failure.getMessage()).contains("io/lockservice/Replaced"), failure::getMessage);
        }
    }
}
