package io.lockservice.sim.client;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.InstanceMark;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.event.EventPosition;
import io.lockservice.sim.cluster.Conditions;
import io.lockservice.sim.invariant.Violation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Plays an operator and two teams. In each round the operator makes the ACLs strict and gives both teams a new directory. Team a takes a lock
 * there, and b waits for it. Then b is taken off the ACL, and must get neither the lock nor anything else. Every third round is an incident instead, in
 * which team a helps itself, and nobody gets more than an ACL has given it.
 */
final class TeamsClient {
    private static final String OPERATOR = ClientCall.operator("carol");
    private static final long LEASE_MS = 1_000;

    private final Caller caller;
    private final SplittableRandom random;
    private final ClientWorld world;
    private int rounds;
    private boolean silent;

    TeamsClient(Caller caller, SplittableRandom random, ClientWorld world) {
        this.caller = caller;
        this.random = random;
        this.world = world;
    }

    void start() {
        world.times().after(1 + random.nextLong(300 * MS), () -> {
            Round round = new Round("team" + ++rounds);
            if (rounds % 3 == 0) {
                round.incident();
            } else {
                round.begin();
            }
        });
    }

    /** Stops sending anything. */
    void silence() {
        silent = true;
    }

    /** A round ends at the first call that does not succeed for certain. */
    private final class Round {
        private final String acl;
        private final Name aclFile;
        private final Name rule;
        private final Name directory;
        private final Name lock;
        private final Name secret;
        private long revision;

        Round(String acl) {
            this.acl = acl;
            aclFile = RegisterClient.name(NamedAcls.DIRECTORY).child(acl);
            rule = RegisterClient.name(acl + "-*");
            directory = RegisterClient.name(acl + "-home");
            lock = directory.child("lock");
            secret = directory.child("secret");
        }

        void begin() {
            inTurn(
                    List.of(
                            by(OPERATOR, new Request.CloseCell()),
                            by(OPERATOR, write(aclFile, "a\nb")),
                            by(OPERATOR, new Request.SetAclRule(new NamedAcls(rule, acl, acl, acl))),
                            by("a", new Request.OpenSession(session("a"), "", LEASE_MS, Map.of())),
                            by("b", new Request.OpenSession(session("b"), "", LEASE_MS, Map.of())),
                            by("a", acquire(false))),
                    () -> ask(by("b", new Request.DeleteNode(lock, false, Condition.NONE)), this::revoke));
        }

        /** The drain of team a succeeds only once the upgrade is finished, so all the rest has the rules of that version. */
        void incident() {
            Name service = RegisterClient.name("services").child(acl);
            Name instance = service.child("1");
            Name drain = InstanceMark.DRAIN.beside(instance);
            Name headers = InstanceMark.HEADERS.beside(instance);
            Name ofB = RegisterClient.name(acl + "b");
            Request teamDrain = write(drain, "{\"team\":true,}");
            List<ClientCall> tries = List.of(
                    by("a", teamDrain),
                    by("a", new Request.DeleteNode(drain, false, Condition.NONE)),
                    by("a", new Request.DeleteNode(service, true, Condition.NONE)),
                    by("b", new Request.ReadFile(headers)),
                    by("b", new Request.ForceRelease(ofB)));
            inTurn(
                    List.of(
                            by(OPERATOR, new Request.CloseCell()),
                            by(OPERATOR, write(aclFile, "a")),
                            by(OPERATOR, new Request.SetAclRule(new NamedAcls(service, null, acl, acl))),
                            by("a", teamDrain),
                            by("a", write(headers, "1")),
                            by("a", new Request.ForceRelease(service)),
                            by("b", write(ofB, "")),
                            by(OPERATOR, write(drain, "{}"))),
                    () -> refuseAll(tries));
        }

        private void refuseAll(List<ClientCall> tries) {
            if (tries.isEmpty()) {
                world.marks().hit("a team helped itself");
                start();
                return;
            }
            ask(tries.get(0), told -> {
                Violation.unless(!isDone(told), TeamsClient.class, "the cell has done %s", tries.get(0));
                refuseAll(tries.subList(1, tries.size()));
            });
        }

        /** If team a releases its lock in the end, it has held it all the time. */
        private void revoke(Told deleted) {
            Runnable released = () -> ask(by(OPERATOR, new Request.GetLock(lock)), told -> {
                boolean isGranted = told.reply() instanceof Reply.LockState state
                        && !state.holders().isEmpty();
                check(!isGranted, "has the lock, which it waited for when it lost its right");
                intrude();
            });
            if (isDone(deleted)) {
                ask(by(OPERATOR, new Request.GetSession(session("a"))), alive -> {
                    check(!isDone(alive), "has deleted the lock that team a held");
                    start();
                });
                return;
            }
            inTurn(
                    List.of(
                            by("b", acquire(true)),
                            by(OPERATOR, write(aclFile, "a")),
                            by("a", write(secret, "1")),
                            by("a", new Request.Release(lock))),
                    released);
        }

        private void intrude() {
            List<Request> tries = List.of(
                    write(aclFile, "b"),
                    write(
                            InstanceMark.DRAIN.beside(
                                    RegisterClient.name("services").child("web").child(acl)),
                            "b"),
                    write(RegisterClient.name(acl + "-future"), "b"),
                    new Request.SetAcl(Name.root(Conditions.CELL), null, null, null, null),
                    new Request.SetAcl(directory, null, null, null, null, true),
                    new Request.ReadFile(secret));
            Request tried = tries.get(random.nextInt(tries.size()));
            ask(by("b", tried), told -> {
                check(!isDone(told), "may " + tried);
                inTurn(
                        List.of(
                                by(OPERATOR, new Request.SetAcl(directory, acl, acl, "nobody", null, true)),
                                by(OPERATOR, new Request.DeleteNode(directory, true, Condition.NONE)),
                                by(OPERATOR, new Request.RemoveAclRule(rule))),
                        this::readHistory);
            });
        }

        private void readHistory() {
            Request history = new Request.ReadEvents(directory, true, EventPosition.after(revision), 100);
            ask(by("b", history), told -> {
                if (told.reply() instanceof Reply.EventPage page) {
                    check(
                            page.events().stream()
                                    .noneMatch(event -> secret.path().equals(event.name())),
                            "sees the events of a secret");
                    world.marks().hit("a team was kept out");
                }
                ask(by(OPERATOR, new Request.DeleteNode(aclFile, false, Condition.NONE)), deleted -> start());
            });
        }

        private void inTurn(List<ClientCall> calls, Runnable then) {
            ask(calls.get(0), told -> {
                if (told.answer() == null || !isDone(told)) {
                    start();
                    return;
                }
                revision = revision == 0 ? told.answer().revision() : revision;
                if (calls.size() == 1) {
                    then.run();
                } else {
                    inTurn(calls.subList(1, calls.size()), then);
                }
            });
        }

        private Request acquire(boolean keepsPlace) {
            return new Request.Acquire(lock, LockMode.EXCLUSIVE, 0, keepsPlace, LockCreation.EPHEMERAL, "");
        }

        private String session(String principal) {
            return SessionOwner.id(acl, principal);
        }

        private ClientCall by(String principal, Request request) {
            boolean isOfLock = request instanceof Request.Acquire || request instanceof Request.Release;
            return new ClientCall(request, principal, isOfLock ? session(principal) : null, null, null);
        }

        private void check(boolean holds, String otherwise) {
            Violation.unless(holds, TeamsClient.class, "in %s team b %s", directory, otherwise);
        }
    }

    private static Request write(Name name, String text) {
        return new Request.WriteFile(
                name, new Content(text.getBytes(StandardCharsets.UTF_8)), Condition.NONE, true, false);
    }

    private static boolean isDone(Told told) {
        return told.reply() != null && told.problem() == null;
    }

    private void ask(ClientCall call, Consumer<Told> then) {
        if (!silent) {
            caller.call(call, 1, 400, 0, then);
        }
    }
}
