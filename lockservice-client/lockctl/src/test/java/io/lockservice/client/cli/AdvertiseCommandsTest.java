package io.lockservice.client.cli;

import static io.lockservice.process.Capability.SHELL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockservice.client.cell.Registrar;
import io.lockservice.process.Needs;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code elect --advertise}. */
@Needs(SHELL)
@Tag("long")
class AdvertiseCommandsTest extends CommandTest {
    private static final String NAME = "/ls/local/election";

    @BeforeEach
    void registerTwoInstances() {
        Registrar registrar = new Registrar(cell);
        registrar.add("a", 1, new JsonObject());
        registrar.add("b", 2, new JsonObject());
    }

    private Running elect(String id) {
        String script = "echo " + id + " >> " + terms() + "; exec sleep 600";
        return new Running(
                cell.urls(), "elect", NAME, "--advertise", "web/" + id, "--tag", "primary", "--", "sh", "-c", script);
    }

    private Path terms() {
        return directory.resolve("terms");
    }

    private List<String> primaries() {
        return run("resolve", "web", "--tag", "primary", "--json").done().json().findValuesAsText("id");
    }

    @Test
    void theTagMovesWithTheLeadership() throws Exception {
        try (Running a = elect("a")) {
            a.awaitLines(terms(), 1);
            assertEquals(List.of("a"), primaries());
            try (Running b = elect("b")) {
                awaitWaiters(NAME, 1);
                run("release", "--force", NAME).done();
                b.awaitLines(terms(), 2);
                assertEquals(List.of("b"), primaries());
            }
        }
    }

    @Test
    void selfIsTheInstanceOfAnEnclosingRegisterAndARejectionEndsLockctl() throws Exception {
        Path got = directory.resolve("got");
        String script = "printf %s $LOCKSERVICE_INSTANCE > " + got;
        run("register", "web", "c", "--address", "10.0.0.3", "--port", "3", "--", "sh", "-c", script)
                .done();
        assertEquals("web/c", Files.readString(got));

        Map<String, String> environment =
                Map.of("LOCKSERVICE_CELL", String.join(",", cell.urls()), "LOCKSERVICE_INSTANCE", "web/c");
        try (Running a = elect("a")) {
            a.awaitLines(terms(), 1);
            Ran.with(environment, "", "elect", NAME + "-2", "--advertise", "self", "--tag", "primary", "--", "true")
                    .failed(1, "has the tag 'primary'");
        }
    }

    @Test
    void anExportAndAnImportLeaveTheLeaderAlone() throws Exception {
        Path copy = directory.resolve("copy");
        try (Running a = elect("a")) {
            a.awaitLines(terms(), 1);
            run("export", "/ls/local/services", copy.toString()).succeeded();
            assertFalse(Files.exists(copy.resolve("web/.leaders")));
            Files.writeString(copy.resolve("web/notes"), "imported");
            run("import", copy.toString(), "/ls/local/services", "--prune").succeeded();
            assertEquals(List.of("a"), primaries());
        }
    }

    @Test
    void aWrongOptionIsAUsageError() {
        run("elect", NAME, "--tag", "primary", "--", "true").failed(2, "--tag needs --advertise");
        run("elect", NAME, "--advertise", "web", "--", "true").failed(2, "needs SERVICE/INSTANCE");
        run("elect", NAME, "--advertise", "web/a/b", "--", "true").failed(2, "has a slash");
        run("elect", NAME, "--advertise", "self", "--", "true").failed(2, "lockctl register");
    }
}
