package io.lockservice.cell;

import static io.lockservice.cell.Teams.A;
import static io.lockservice.cell.Teams.B;
import static io.lockservice.cell.Teams.OPERATOR;
import static io.lockservice.cell.Teams.delete;
import static io.lockservice.cell.Teams.transaction;
import static io.lockservice.cell.Teams.write;
import static io.lockservice.cell.TestCell.name;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Condition;
import io.lockservice.api.NamedAcls;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.event.EventPosition;
import io.lockservice.api.history.FileVersion;
import io.lockservice.api.history.Moment;
import io.lockservice.api.history.Rollbacks;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.history.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nobody who could not read a content or an event before a deletion, a rollback or a loss of versions can read it afterwards. See {@link Seeds}. */
@Tag("long")
final class RandomProtectionTest {
    private static final int LIVES = 10;
    private static final int STEPS = 80;
    private static final List<String> NAMES =
            List.of("config", "config/d", "config/f", "config/d/f", "config/d/e", "config/d/e/f");

    @Test
    void noDeletionOrRollbackWidensAccess() {
        assertTrue(Seeds.sum(RandomProtectionTest::live) >= 10, "rollbacks are done");
    }

    /** Returns the number of rollbacks. */
    static int live(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int rollbacks = 0;
        for (int i = 0; i < LIVES; i++) {
            rollbacks += new Life(random.split()).run();
        }
        return rollbacks;
    }

    private static final class Life {
        private final SplittableRandom random;
        private final Teams teams = Teams.closed();
        private final StateMachine machine = teams.cell.machine;
        private final List<String> log = new ArrayList<>();
        private int rollbacks;

        Life(SplittableRandom random) {
            this.random = random;
        }

        int run() {
            teams.cell.apply(new Command.SetTime(1));
            teams.cell.apply(new Command.Continue(any(List.of(1, 100)), 0));
            for (int i = 0; i < STEPS; i++) {
                if (random.nextInt(5) < 3) {
                    build(any(NAMES));
                } else {
                    long revision = machine.revision();
                    Set<String> before = readable(revision);
                    destroy(any(NAMES));
                    Set<String> gained = readable(revision);
                    gained.removeAll(before);
                    assertEquals(Set.of(), gained, () -> String.join("\n", log));
                }
            }
            StateInvariants.check(machine);
            return rollbacks;
        }

        private void build(String path) {
            String acl = random.nextInt(4) == 0 ? null : any(List.of(A, B, "a,b"));
            int kind = random.nextInt(60);
            if (kind == 0) {
                call(new Request.SetAclRule(new NamedAcls(name(path), acl, null, null)));
            } else if (kind < 20) {
                call(new Request.SetAcl(name(path), acl, null, null, null, random.nextBoolean()));
            } else if (kind < 52 && !path.endsWith("f")) {
                call(new Request.MakeDirectory(name(path), kind < 26, true));
            } else {
                call(new Request.WriteFile(
                        name(path), TestCell.content("v" + machine.revision()), Condition.NONE, true, kind < 24));
            }
        }

        private void destroy(String path) {
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> call(delete(path, true));
                case 3 -> call(transaction(delete(path, true), write(any(NAMES), "")));
                case 4 -> {
                    call(new Request.CloseSession(Teams.session(OPERATOR), 0));
                    teams.may(OPERATOR, new Request.OpenSession(Teams.session(OPERATOR), "", 1_000, Map.of()));
                }
                case 5 -> {
                    if (!machine.pastVersions().of(name(path)).isEmpty()) {
                        EventPosition position =
                                any(machine.pastVersions().of(name(path))).position();
                        log.add("forget " + path + " " + position);
                        teams.cell.apply(new Command.ForgetVersions(List.of(position)));
                    }
                }
                case 6 -> machine.become(RandomChunksTest.copy(machine));
                default -> {
                    Moment to = Moment.ofRevision(Math.max(0, machine.revision() - random.nextInt(15)));
                    Request request = new Request.PlanRollback(name(path), to, null, false);
                    if (teams.ask(OPERATOR, request) instanceof Reply.RollbackPlan plan && plan.changes() > 0) {
                        log.add(request.toString());
                        call(Rollbacks.transaction(plan));
                        rollbacks++;
                    }
                }
            }
        }

        /** The checksums that each team gets from files, versions and lists, and its events up to a revision. */
        private Set<String> readable(long revision) {
            Set<String> found = new TreeSet<>();
            History history = machine.state().history();
            for (String team : List.of(A, B)) {
                Reply.Versions page =
                        (Reply.Versions) teams.may(team, new Request.ListVersions(name(""), false, 1_000, null));
                List<FileVersion> versions = new ArrayList<>(page.versions());
                for (String path : NAMES) {
                    for (int i = machine.pastVersions().of(name(path)).size(); i >= 0; i--) {
                        Moment moment = Moment.ofRevision(
                                history.at(name(path), i).since().revision());
                        if (teams.ask(team, new Request.ReadVersion(name(path), moment)) instanceof Reply.OldFile old) {
                            versions.add(old.version());
                        }
                    }
                    if (teams.ask(team, Teams.read(path)) instanceof Reply.Node node
                            && node.stat().length() > 0) {
                        found.add(team + " " + name(path) + " " + node.stat().checksum());
                    }
                }
                versions.stream()
                        .filter(each -> each.length() > 0)
                        .forEach(each -> found.add(team + " " + each.name() + " " + each.checksum()));
                Reply.EventPage events = (Reply.EventPage)
                        teams.may(team, new Request.ReadEvents(name(""), true, EventPosition.START, 1_000));
                events.events().stream()
                        .filter(each -> each.revision() <= revision)
                        .forEach(each -> found.add(team + " " + each.name() + " event " + each.revision()));
            }
            return found;
        }

        private void call(Request request) {
            long before = machine.revision();
            teams.inChunks(request, () -> {});
            if (machine.revision() > before) {
                log.add(machine.revision() + " " + request);
            }
        }

        private <T> T any(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }
    }
}
