package io.lockservice.client.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.cell.CellTest;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CellOptions;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.transport.channel.ChannelSettings;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Methods that only programs of the first release call. */
class ReleasedFormsTest extends CellTest {
    @Test
    @SuppressWarnings("deprecation")
    void aCommandUsesTheStaticMethodsOfItsBaseClass() throws Exception {
        Map<String, String> environment = Map.of("LOCKSERVICE_CELL", String.join(",", cell.urls()));
        Console console = new Console(InputStream.nullInputStream(), System.out, System.err, environment, false);
        CellCommand command = new CellCommand(new Shell(console, new CellOptions())) {
            @Override
            protected int run(LockServiceClient client) throws InterruptedException {
                ask(client, Operation.put(path("nodes", "/ls/local/ä")));
                await(client.execute(Operation.put(path("nodes", "/ls/local/ä/b"))));
                String children = path("nodes", "/ls/local/ä") + "?children=true";
                assertEquals(
                        List.of("/ls/test/ä/b"),
                        pages(client, children, "children").findValuesAsText("name"));
                return 7;
            }
        };
        assertEquals(7, command.call());
    }

    @Test
    void channelSettingsKeepAHeaderAsItIs() {
        assertEquals("Basic YTpi", new ChannelSettings(1, 2, 3, "Basic YTpi").authorization());
        assertEquals(new ChannelSettings(1, 2, 3, "Basic YTpi"), new ChannelSettings(1, 2, 3, "Basic YTpi"));
        assertNull(new ChannelSettings(1, 2, 3, null).authorization());
    }
}
