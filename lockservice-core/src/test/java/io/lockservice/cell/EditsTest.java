package io.lockservice.cell;

import static io.lockservice.cell.Teams.A;
import static io.lockservice.cell.Teams.B;
import static io.lockservice.cell.TestCell.content;
import static io.lockservice.cell.TestCell.name;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Condition;
import io.lockservice.api.Ledger;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Request.CreateFile;
import io.lockservice.api.Request.CreateFile.Lifetime;
import io.lockservice.api.Request.Guard;
import io.lockservice.api.Stat;
import io.lockservice.cell.command.ClusterVersion;
import io.lockservice.cell.command.Command;
import io.lockservice.wire.Feature;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EditsTest {
    private final TestCell cell = new TestCell();

    private static CreateFile create(String name, Lifetime lifetime) {
        return new CreateFile(name(name), content(""), Map.of(), lifetime, false);
    }

    private static CreateFile next(String start) {
        return new CreateFile(name(start + CreateFile.NUMBER), content(""), Map.of(), Lifetime.PERMANENT, true);
    }

    private static Request.DeleteNode delete(String name) {
        return new Request.DeleteNode(name(name), false, Condition.NONE);
    }

    private Stat written(Request.Write request) {
        return assertInstanceOf(Reply.Written.class, cell.call(request)).stat();
    }

    private static ProblemCode problem(Reply reply) {
        return assertInstanceOf(Reply.Failed.class, reply).problem().code();
    }

    private Reply inTurn(@Nullable Long from, long next, Request... operations) {
        return cell.call(
                new Request.Transaction(List.of(new Guard.Turn(from, next)), List.of(operations), List.of()), "s");
    }

    private static boolean succeeded(Reply reply) {
        return assertInstanceOf(Reply.Transacted.class, reply).succeeded();
    }

    @Test
    void theRevisionRisesOnlyWithItsTransactionAndNeverFalls() {
        Request raise = new Request.RaiseRevision(name(""), 1L << 40);
        cell.call(Teams.transaction(raise, delete("missing")));
        assertTrue(cell.machine.revision() < 100);

        cell.call(Teams.transaction(raise));
        cell.call(new Request.RaiseRevision(name(""), 5));
        assertEquals((1L << 40) + 2, written(create("f", Lifetime.PERMANENT)).createdRevision());
    }

    @Test
    void aSequentialNameCountsAllChildrenThatTheParentHasHad() {
        cell.mkdir("d");
        cell.write("d/plain", "");
        assertEquals("/ls/test/d/n0000000001", written(next("d/n")).name());
        cell.call(delete("d/n0000000001"));
        assertEquals("/ls/test/d/m0000000002", written(next("d/m")).name());
    }

    @Test
    void aFileWithALedgerHasChildrenUnlessItIsEphemeral() {
        cell.open("s");
        written(create("f", Lifetime.PERMANENT));
        cell.write("f/plain", "");
        cell.call(create("f/e", Lifetime.SESSION), "s");
        assertEquals(2, cell.stat("f").childCount());
        assertEquals(ProblemCode.NOT_A_DIRECTORY, problem(cell.call(create("f/e/x", Lifetime.PERMANENT))));
        assertEquals(ProblemCode.NO_SUCH_NODE, problem(cell.call(create("f/none/x", Lifetime.PERMANENT))));
        assertEquals(ProblemCode.NODE_EXISTS, problem(cell.call(create("f", Lifetime.PERMANENT))));
    }

    @Test
    void eachKindOfChangeHasItsOwnCount() {
        written(create("f", Lifetime.PERMANENT));
        long contentAt = cell.write("f", "plain writes count too").modifiedRevision();
        long childAt = written(create("f/c", Lifetime.PERMANENT)).createdRevision();
        Stat stat = written(new Request.UpdateFile(name("f"), null, Map.of("a", "b")));
        assertEquals(new Ledger(contentAt, childAt, 1, 1, 1, false, Map.of("a", "b")), stat.ledger());
        assertEquals(
                Map.of(),
                Ledger.of(written(new Request.UpdateFile(name("f"), null, Map.of("a", ""))))
                        .attributes());
    }

    @Test
    void theAttributesOfANodeAreLimitedTogether() {
        String half = "x".repeat(Ledger.MAX_ATTRIBUTE_CHARS / 2);
        written(new CreateFile(name("f"), content(""), Map.of("a", half), Lifetime.PERMANENT, false));
        assertEquals(
                ProblemCode.BAD_REQUEST,
                problem(cell.call(new Request.UpdateFile(name("f"), null, Map.of("b", half)))));
    }

    @Test
    void aclsAndServicesStayPlainFiles() {
        cell.mkdir("services");
        assertEquals(ProblemCode.BAD_REQUEST, problem(cell.call(create("services/web", Lifetime.PERMANENT))));
        assertEquals(ProblemCode.BAD_REQUEST, problem(cell.call(create("acl", Lifetime.PERMANENT))));
    }

    @Test
    void anExpectationSeesTheOperationsBeforeItAndUndoesThem() {
        cell.open("s");
        Request update = new Request.UpdateFile(name("f"), content("1"), Map.of("who", "ann bob"));
        assertTrue(succeeded(inTurn(
                null,
                1,
                create("f", Lifetime.PERMANENT),
                update,
                new Request.Expect(name("f"), 1L, 0L, "who", List.of("eve", "bob")))));
        assertEquals(
                ProblemCode.GENERATION_MISMATCH,
                problem(inTurn(null, 2, update, new Request.Expect(name("f"), null, null, "who", List.of("bo")))));
        assertEquals(1, Ledger.of(cell.stat("f")).contentWrites());
    }

    @Test
    void aRangeStandsForTheWordsOfItsLengthOnceTheUpgradeIsFinished() {
        String words = "ann range: range:a range:ab:c range:a-z " + Request.Expect.range("b10", "b2f");
        written(new CreateFile(name("f"), content(""), Map.of("who", words), Lifetime.PERMANENT, false));
        List<String> asked = List.of("b0f", "b10", "b1z", "b2f", "b30", "b1", "b100", "a", "b", "", "ann");
        assertEquals(List.of("ann"), admitted(asked));
        cell.apply(new Command.RaiseLevel(ClusterVersion.of(Feature.WORD_RANGES.version())));
        assertEquals(List.of("b10", "b1z", "b2f", "ann"), admitted(asked));
    }

    @Test
    void aTextWithSpacesMatchesWordsThatFollowEachOther() {
        written(new CreateFile(name("f"), content(""), Map.of("who", "ann bob  eve"), Lifetime.PERMANENT, false));
        assertEquals(
                List.of("ann bob", "", "bob  eve"),
                admitted(List.of("ann bob", "", "bob  eve", "bob eve", "nn bob", "ann ")));
    }

    private List<String> admitted(List<String> words) {
        return words.stream()
                .filter(word -> cell.query(new Request.Expect(name("f"), null, null, "who", List.of(word)))
                        instanceof Reply.Done)
                .toList();
    }

    @Test
    void aTurnShutsOutWhatComesEarlyOrTwiceAndPassesAlsoIfAnOperationFails() {
        cell.open("s");
        assertFalse(succeeded(inTurn(1L, 2)));
        assertEquals(ProblemCode.NO_SUCH_NODE, problem(inTurn(0L, 1, delete("none"))));
        assertTrue(succeeded(inTurn(1L, 2)));
        assertFalse(succeeded(inTurn(1L, 2)));
        assertTrue(succeeded(inTurn(null, 100)));
        assertFalse(succeeded(inTurn(2L, 3)));
    }

    @Test
    void anEmptiedNodeGoesOnlyIfItHasHadNoChildSince() {
        written(create("c", Lifetime.UNTIL_EMPTY));
        assertNull(cell.machine.emptiedAfter(null), "it has had no child yet");
        StateMachine.Emptied first = emptied();
        StateMachine.Emptied second = emptied();
        cell.apply(new Command.RemoveEmptied(first.name(), first.childRevision()));
        assertEquals(second, cell.machine.emptiedAfter(null));
        cell.apply(new Command.RemoveEmptied(second.name(), second.childRevision()));
        assertEquals(ProblemCode.NO_SUCH_NODE, problem(cell.query(new Request.GetStat(name("c"), false))));
    }

    private StateMachine.Emptied emptied() {
        written(create("c/x", Lifetime.PERMANENT));
        cell.call(delete("c/x"));
        return Objects.requireNonNull(cell.machine.emptiedAfter(null));
    }

    @Test
    void theEventOfADeletionHasTheLastLedger() {
        Stat last = written(new CreateFile(name("f"), content(""), Map.of("a", "b"), Lifetime.PERMANENT, false));
        cell.call(delete("f"));
        assertEquals(last, cell.last().events().get(0).stat());
    }

    /** The root has no ledger, and its number would go back after a restore. */
    @Test
    void theRootHasNoSequentialNames() {
        assertEquals(ProblemCode.BAD_REQUEST, problem(cell.call(next("n"))));
    }

    @Test
    void contentMakesTheFileOfALockPermanent() {
        cell.open("s");
        cell.exclusive("s", "d/lock");
        assertTrue(cell.stat("d/lock").ephemeral());
        written(new Request.UpdateFile(name("d/lock"), content("kept"), Map.of()));
        cell.release("s", "d/lock");
        assertEquals(4, cell.stat("d/lock").length());
    }

    @Test
    void aFileThatCanHaveChildrenCanBeListedWithoutAny() {
        written(create("f", Lifetime.PERMANENT));
        Reply list = cell.query(new Request.ListChildren(name("f"), 10, ""));
        assertEquals(List.of(), assertInstanceOf(Reply.Children.class, list).children());
    }

    @Test
    void aWriterThatMayNotReadDoesNotSeeTheLedger() {
        Teams teams = Teams.closed();
        teams.may(A, new CreateFile(name("f"), content("secret"), Map.of("a", "secret"), Lifetime.PERMANENT, false));
        teams.may(A, Teams.set("f", A, null, null));
        Request update = Teams.transaction(new Request.UpdateFile(name("f"), null, Map.of("b", "b")));

        Reply.Transacted done = (Reply.Transacted) teams.cell.machine.shown(teams.may(B, update), B);

        Stat stat = ((Reply.Written) done.results().get(0)).stat();
        assertEquals(stat.withoutContent(), stat);
    }

    @Test
    void anEmptiedNodeStaysIfItsAclsWouldGoWithIt() {
        Teams teams = Teams.closed();
        teams.may(A, create("c", Lifetime.UNTIL_EMPTY));
        teams.may(A, Teams.set("c", A, null, A));
        teams.may(B, create("c/x", Lifetime.PERMANENT));
        teams.may(B, delete("c/x"));
        assertFalse(
                Objects.requireNonNull(teams.cell.machine.emptiedAfter(null)).isUnused());
    }

    @Test
    void theAclOfTheFirstSequentialFileDoesNotDecideAboutTheNext() {
        Teams teams = Teams.closed();
        teams.may(A, create("q", Lifetime.PERMANENT));
        teams.may(A, next("q/n"));
        teams.may(A, Teams.set("q/n0000000000", null, A, null));
        teams.may(B, Teams.transaction(next("q/n")));
    }

    @Test
    void onlyAZnodeMatchesAVersionThatHasStartedAgainAndOnlyOnceTheUpgradeIsFinished() {
        for (String file : List.of("f", Name.ZNODES)) {
            written(create(file, Lifetime.PERMANENT));
            written(new Request.RaiseCounts(name(file), 1L << 32, 0));
        }
        assertEquals(List.of(1L << 32), matchingCounts(Name.ZNODES));
        cell.apply(new Command.RaiseLevel(ClusterVersion.of(Feature.RAISED_COUNTS.version())));
        assertEquals(List.of(1L, 1L << 32), matchingCounts(Name.ZNODES));
        assertEquals(List.of(1L << 32), matchingCounts("f"));
    }

    private List<Long> matchingCounts(String file) {
        return Stream.of(-1L, 0L, 1L, 2L, 1L << 32)
                .filter(count ->
                        cell.query(new Request.Expect(name(file), count, null, "", List.of())) instanceof Reply.Done)
                .toList();
    }

    @Test
    void theVersionOfAnAclStartsAgainLikeThatOfTheData() {
        Ledger last = new Ledger(1, 1, 0, Integer.toUnsignedLong(-2), 0, false, Map.of());
        assertEquals(last, last.withZnodeVersions());
        assertEquals(0, last.withAttributes(Map.of(), true).withZnodeVersions().attributeWrites());
    }

    @Test
    void sequentialNamesStartAgainAfterTenDigitsAndStopAtOneThatExists() {
        written(create("q", Lifetime.PERMANENT));
        written(create("q/n0000000001", Lifetime.PERMANENT));
        written(new Request.RaiseCounts(name("q"), 0, 9_999_999_999L));
        assertEquals(name("q/n9999999999").path(), written(next("q/n")).name());
        assertEquals(name("q/n0000000000").path(), written(next("q/n")).name());
        assertEquals(ProblemCode.NODE_EXISTS, problem(cell.call(next("q/n"))));
    }

    @Test
    void countsRiseInOneStepAndNeverFall() {
        written(create("f", Lifetime.PERMANENT));
        written(new Request.RaiseCounts(name("f"), 7, 100_000_000));

        Ledger ledger = Ledger.of(written(new Request.RaiseCounts(name("f"), 3, 5)));
        assertEquals(List.of(7L, 0L), List.of(ledger.contentWrites(), ledger.attributeWrites()));
        assertEquals(name("f/n0100000000").path(), written(next("f/n")).name());
        assertEquals(ProblemCode.NO_SUCH_NODE, problem(cell.call(new Request.RaiseCounts(name("missing"), 1, 1))));
    }
}
