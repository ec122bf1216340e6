package io.lockservice.client.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CellStream;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.internal.Finality;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.protocol.SameCell;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code lockctl watch}: prints events as they happen. If the connection is lost or its token expires, it continues at another
 * replica after the last printed event, so no event is missing or printed twice. If the cell was recreated, it continues with
 * the first event of the new cell.
 */
@Command(name = "watch", description = "Prints the changes of a node and its direct children until it is stopped.")
public final class WatchCommand extends CellCommand {
    private static final ObjectMapper JSON = new ObjectMapper();

    @Parameters(index = "0", paramLabel = "NAME", description = "a file or directory; it need not exist yet")
    private String name = "";

    @Option(
            names = {"-r", "--recursive"},
            description = "also prints changes of everything below")
    private boolean recursive;

    @Option(
            names = "--since",
            paramLabel = "REVISION",
            description = "starts after this revision of the cell; default: only new changes")
    private @Nullable Long since;

    @Option(names = "--count", paramLabel = "EVENTS", description = "stops after this number of events")
    private long count = Long.MAX_VALUE;

    private final SameCell cell = new SameCell();
    private String position = "";
    private long printed;
    private int failures;
    private boolean isRefusalSaid;

    public WatchCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        named(name);
        String path = Paths.query(Paths.EVENTS, Paths.parameter("name", name), recursive ? "recursive=true" : "");
        CellStream stream = new CellStream(shell(), client.loop());
        boolean everOpened = false;
        while (printed < count && !console().out().checkError()) {
            TimeUnit.MILLISECONDS.sleep(shell().pauseMs(client, failures));
            try (EventReader events = open(client, stream, path)) {
                boolean isFirst = !everOpened;
                everOpened = true;
                if (isFirst) {
                    client.loop().execute(() -> client.retries().identityAccepted());
                    isSameCell(client);
                }
                read(events);
                lost("the connection ended");
            } catch (IOException e) {
                lost(String.valueOf(e.getMessage()));
            } catch (CommandFailure | LockServiceException failure) {
                if (!everOpened || !shell().goesOn(client, failure)) {
                    throw failure;
                }
                interrupted(failure);
            }
        }
        return ExitStatus.DONE;
    }

    /**
     * Opens the stream at the last position. After a lost connection, first checks whether the cell was recreated: its
     * revisions start again, so it would send nothing until it reached the old position.
     */
    private EventReader open(LockServiceClient client, CellStream stream, String path) throws InterruptedException {
        if (failures > 0 && !isSameCell(client)) {
            console().note("the cell was created again or restored from a backup; asking for its first event");
            position = "";
            since = 0L;
        }
        return new EventReader(stream.open(path + start(), headers()));
    }

    private boolean isSameCell(LockServiceClient client) throws InterruptedException {
        return cell.isStill(shell().ask(client, Operation.get(Paths.CELL)));
    }

    private String start() {
        return position.isEmpty() && since != null ? "&since=" + since : "";
    }

    private Map<String, String> headers() {
        Map<String, String> headers = new HashMap<>(Map.of("Accept", "text/event-stream"));
        if (!position.isEmpty()) {
            headers.put("Last-Event-ID", position);
        }
        return headers;
    }

    private void read(EventReader events) throws IOException {
        for (EventReader.Event event = events.next(); event != null; event = events.next()) {
            if (event.type().equals("problem")) {
                JsonNode problem = JSON.readTree(event.data());
                throw new LockServiceException(
                        problem.path("code").asText("problem"),
                        problem.path("detail").asText("the replica ended the stream"));
            }
            failures = 0;
            isRefusalSaid = false;
            if (!event.id().isEmpty()) {
                position = event.id();
            }
            if (!event.type().equals("ready") && !event.data().isEmpty()) {
                print(event, JSON.readTree(event.data()));
                printed++;
            }
            if (printed >= count || console().out().checkError()) {
                return;
            }
        }
    }

    private void print(EventReader.Event event, JsonNode data) {
        shell().print(data, () -> {
            JsonNode stat = data.path("stat");
            boolean isFile = stat.path("kind").asText().equals("file");
            String more = data.has("token")
                    ? "  token " + data.path("token").asText()
                    : isFile ? "  " + stat.path("length").asText() + " bytes, version " + version(stat) : "";
            String whose = data.path("name").asText(data.path("session").asText(""));
            console()
                    .line(Console.plain(
                            "%-10s %-16s %s%s%s".formatted(event.id(), event.type(), whose, more, origin(data))));
        });
        console().out().flush();
    }

    /** When and by whom, as far as the cell knows. It comes last, so that the other columns keep their positions for scripts. */
    private static String origin(JsonNode event) {
        return (event.has("time") ? "  at " + event.path("time").asText() : "")
                + (event.has("principal") ? " by " + event.path("principal").asText() : "")
                + (event.has("client") ? " (" + event.path("client").asText() + ")" : "");
    }

    /** Reports the cell's reason once, also if the connection was lost for another reason first. */
    private void interrupted(RuntimeException failure) {
        if (Finality.of(failure) != Finality.UNAUTHENTICATED) {
            lost("no replica answers");
            return;
        }
        if (!isRefusalSaid) {
            note(ExitStatus.message(failure));
        }
        isRefusalSaid = true;
        failures++;
    }

    /** Reports a lost connection once, not for every attempt to reconnect. */
    private void lost(String why) {
        if (failures == 0 && printed < count) {
            note(why);
        }
        failures++;
    }

    private void note(String why) {
        console().note(why + "; continuing" + (position.isEmpty() ? "" : " after " + position));
    }
}
