package io.lockservice.client.coordination;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.Session;
import io.lockservice.client.engine.Outcomes;
import io.lockservice.client.protocol.Paths;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a double barrier. Released clients use them too, so their meaning must not change.
 *
 * <table>
 * <caption>Nodes in the directory</caption>
 * <tr><td>{@code in/<id>}</td><td>A program that has entered. It holds the lock, whose note says how many members it needs.
 *     A released client owns an ephemeral file instead</td></tr>
 * <tr><td>{@code round}</td><td>The ids of the members, one in each line. It is a {@link SharedEphemeralFile}, or permanent if a released
 *     client takes part, because that would not keep it</td></tr>
 * </table>
 */
record BarrierNodes(Session session, String name) {
    private static final Pattern NOTE = Pattern.compile("one of (\\d{1,3})");
    private static final int UNKNOWN = 0;

    /** A program that has entered. {@code needs} is its number of members. */
    record Entrant(NodeCalls.Node node, String session, int needs) {
        String id() {
            return node.component();
        }

        /** Released clients do not say how many members they need. */
        boolean isOfRelease() {
            return needs == UNKNOWN;
        }
    }

    /** A round that has begun. {@code name} has the cell's real name. */
    record Round(String name, long instance, boolean isPermanent, List<String> ids) {}

    /**
     * The barrier as it was read.
     *
     * @param round null if none has begun
     * @param present in the order in which they came
     * @param keepers the sessions that keep the round's file
     */
    record State(@Nullable Round round, List<Entrant> present, List<String> keepers) {
        /** The members of the round that have neither left nor died. */
        List<Entrant> members() {
            Round current = round;
            return present.stream()
                    .filter(each -> current != null && current.ids().contains(each.id()))
                    .toList();
        }

        boolean isKeptByAllMembers() {
            return members().stream().allMatch(each -> keepers.contains(each.session()));
        }
    }

    /** Returns the note that says how many {@code members} a program needs. */
    static String note(int members) {
        return "one of " + members;
    }

    String member(String id) {
        return inside() + "/" + id;
    }

    private String inside() {
        return name + "/in";
    }

    private String round() {
        return name + "/round";
    }

    /** Reads the round first, so that a member which is missing afterwards has really gone. */
    Future<State> state() {
        return session.execute(Operation.get(Paths.node(round()) + "?content=true"))
                .map(response -> Optional.of(round(response.json())))
                .recover(Outcomes.orIf(ProblemCode.NO_SUCH_NODE, Optional.empty()))
                .compose(round -> NodeCalls.children(session.client(), inside())
                        .compose(files -> LockCalls.below(session.client(), name)
                                .map(locks -> state(round.orElse(null), files, locks))));
    }

    private static Round round(JsonNode node) {
        SharedEphemeralFile.Found file = SharedEphemeralFile.Found.of(node, node.path("content"));
        return new Round(
                file.stat().name(),
                file.stat().instance(),
                !file.stat().ephemeral(),
                List.of(file.content().split("\n")));
    }

    private static State state(
            @Nullable Round round, List<NodeCalls.Node> files, Map<String, List<Reply.Holder>> locks) {
        List<Entrant> present = new ArrayList<>();
        for (NodeCalls.Node file : files) {
            if (!file.owner().isEmpty()) {
                present.add(new Entrant(file, file.owner(), UNKNOWN));
                continue;
            }
            for (Reply.Holder holder : locks.getOrDefault(file.name(), List.of())) {
                Matcher note = NOTE.matcher(holder.note());
                if (note.matches()) {
                    present.add(new Entrant(file, holder.session(), Integer.parseInt(note.group(1))));
                }
            }
        }
        present.sort(Comparator.comparingLong(each -> each.node().instance()));
        List<Reply.Holder> keepers = round == null ? List.of() : locks.getOrDefault(round.name(), List.of());
        return new State(
                round, present, keepers.stream().map(Reply.Holder::session).toList());
    }

    /** Begins a round, unless another program was first or one of the members has gone. */
    Future<Void> begin(List<Entrant> members) {
        JsonArray guards = new JsonArray().add(NodeCalls.guard(round(), false));
        members.forEach(each ->
                guards.add(NodeCalls.guard(each.node().name(), each.node().instance())));
        String ids = members.stream().map(Entrant::id).collect(Collectors.joining("\n"));
        return transact(
                guards,
                members.stream().anyMatch(Entrant::isOfRelease)
                        ? JsonArray.of(JsonObject.of("op", "write", "name", round(), "content", ids))
                        : SharedEphemeralFile.creation(round(), ids));
    }

    /** Keeps the round's file until the round ends, unless it has ended already or {@code member} has left. */
    Future<Void> keep(Round round, Entrant member) {
        JsonArray guards = JsonArray.of(
                NodeCalls.guard(round(), round.instance()),
                NodeCalls.guard(member.node().name(), member.node().instance()));
        return transact(guards, JsonArray.of(SharedEphemeralFile.hold(round())));
    }

    /**
     * Ends the round if none of its members is present any more. Never ends a later round. With strict ACLs, nobody may delete a file that
     * other principals keep. Then this session only releases its share, and the file is deleted with the last share.
     *
     * @return whether the barrier has changed
     */
    Future<Boolean> endIfLeft(State state) {
        Round round = state.round();
        if (round == null || !state.members().isEmpty()) {
            return Future.succeededFuture(false);
        }
        return change(round, "delete").recover(failure -> {
            if (round.isPermanent() || !Problems.isCode(failure, ProblemCode.PERMISSION_DENIED)) {
                return Future.failedFuture(failure);
            }
            return state.keepers().contains(session.id())
                    ? change(round, "release").recover(Outcomes.orIf(ProblemCode.NOT_HELD, true))
                    : Future.succeededFuture(false);
        });
    }

    private Future<Boolean> change(Round round, String operation) {
        return transact(
                        JsonArray.of(NodeCalls.guard(round(), round.instance())),
                        JsonArray.of(JsonObject.of("op", operation, "name", round())))
                .map(true);
    }

    /** The guards make a late duplicate of the request harmless, so an unknown outcome need not be settled. */
    private Future<Void> transact(JsonArray guards, JsonArray then) {
        return session.execute(Operation.post(Paths.TRANSACTIONS).json(JsonObject.of("guards", guards, "then", then)))
                .mapEmpty();
    }
}
