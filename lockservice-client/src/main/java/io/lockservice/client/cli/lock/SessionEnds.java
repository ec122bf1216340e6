package io.lockservice.client.cli.lock;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.SessionExpiredException;
import io.lockservice.client.cli.shell.ReasonOption;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.protocol.Paths;

/** Ends sessions, and prints for each what it had just before. */
record SessionEnds(Shell shell, LockServiceClient client, ReasonOption reason) {
    void endAll(String principal) throws InterruptedException {
        ArrayNode sessions = shell.pages(client, Paths.sessionsOf(principal), "sessions");
        if (sessions.isEmpty()) {
            shell.console().note(principal + " has no sessions");
            return;
        }
        for (JsonNode each : sessions) {
            try {
                end(each.path("session").asText());
            } catch (SessionExpiredException endedByItself) {
                // The session has already ended.
            }
        }
        if (!shell.pages(client, Paths.sessionsOf(principal), "sessions").isEmpty()) {
            shell.console()
                    .note(principal + " has opened new sessions; revoke its token or certificate, then repeat this");
        }
    }

    void end(String session) throws InterruptedException {
        JsonNode had = look(session);
        shell.ask(client, reason.on(Operation.delete(Paths.session(session))));
        shell.print(had, () -> {
            String name = had.path("client").asText();
            say("ended " + session + (name.isEmpty() ? "" : " of " + name));
            had.path("locks")
                    .forEach(lock -> say("  released " + lock.path("name").asText()));
            had.path("waiting").forEach(lock -> say("  left the queue of " + lock.asText()));
            had.path("handles")
                    .forEach(handle -> say("  closed " + handle.path("name").asText()));
            had.path("ephemerals").forEach(node -> say("  gave up the ephemeral node " + node.asText()));
        });
    }

    private JsonNode look(String session) throws InterruptedException {
        try {
            return SessionPages.read(shell, client, session);
        } catch (LockServiceException refusal) {
            // Such a session is the one that an operator wants to end most.
            if (!Problems.isCode(refusal, ProblemCode.CONTENT_TOO_LARGE)) {
                throw refusal;
            }
            shell.console().note(session + " has too much to list");
            return JsonNodeFactory.instance.objectNode().put("session", session);
        }
    }

    private void say(String line) {
        shell.console().line(line);
    }
}
