package io.lockservice.cell;

import static io.lockservice.cell.Teams.write;
import static io.lockservice.cell.TestCell.assertFailed;
import static io.lockservice.cell.TestCell.name;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.history.Moment;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.state.Elapsed;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A time is refused if a wrong clock has dated a change that decides what it means. */
final class WrongClockTest {
    private static final String FILE = "config/shop/web.yml";
    private static final long AHEAD = 1_000_000;

    private final Teams teams = Teams.closed();
    private final StateMachine machine = teams.cell.machine;

    @BeforeEach
    void fill() {
        put(10_000, FILE, "ancient");
        put(20_000, "config/quiet", "same");
    }

    private long put(long clockMs, String file, String text) {
        teams.cell.apply(new Command.SetTime(clockMs));
        teams.cell.call(write(file, text));
        return machine.revision();
    }

    private Reply ask(Request.Read read) {
        return machine.query(read, null, Elapsed.UNKNOWN);
    }

    private void assertHeld(String text, String file, long ms) {
        assertEquals(
                TestCell.content(text),
                ((Reply.OldFile) ask(new Request.ReadVersion(name(file), Moment.ofTime(ms)))).content());
    }

    private String refusalOf(long ms) {
        assertFailed(ProblemCode.BAD_REQUEST, ask(new Request.ReadVersion(name(FILE), Moment.ofTime(ms))));
        return assertFailed(
                        ProblemCode.BAD_REQUEST,
                        ask(new Request.PlanRollback(name("config"), Moment.ofTime(ms), null, false)))
                .detail();
    }

    @Test
    void theRefusalOffersRevisionsAlsoAfterTheTrueTimeHasPassedTheWrongDates() {
        put(AHEAD, "other", "");
        long good = put(30_000, FILE, "good");
        long bad = put(40_000, FILE, "bad");
        String refusal = refusalOf(35_000);
        assertTrue(
                refusal.contains((good - 1) + " is before those changes, and they have " + good + ", " + bad), refusal);

        put(AHEAD + 10, FILE, "later");
        put(AHEAD + 20, FILE, "last");
        machine.become(RandomChunksTest.copy(machine));

        assertEquals(refusal, refusalOf(35_000));
        assertHeld("ancient", FILE, 15_000);
        assertHeld("later", FILE, AHEAD + 15);
        assertHeld("same", "config/quiet", 35_000);
    }

    @Test
    void aClockThatWasBehindSpoilsTheTimesUntilTheNextRightOne() {
        put(5_000, FILE, "written at 40,000");
        put(50_000, "other", "");

        refusalOf(30_000);
        assertHeld("written at 40,000", FILE, 50_000);
    }

    @Test
    void aRestoreCuresOnlyTheLaterDates() {
        put(AHEAD, FILE, "written at 25,000");
        machine.riseTo(1_000);
        put(30_000, FILE, "good");
        put(40_000, FILE, "bad");

        refusalOf(27_000);
        assertHeld("good", FILE, 35_000);
    }

    @Test
    void aSmallDifferenceOfClocksIsNoFault() {
        put(19_500, FILE, "good");

        assertHeld("good", FILE, 25_000);
    }

    @Test
    void theReadersOwnClockShowsWhatNoCommandHasNoted() {
        put(AHEAD, FILE, "written at 25,000");

        assertFalse(
                machine.state().history().doubts().around(27_000, 30_000, AHEAD).isEmpty());
        assertTrue(
                machine.state().history().doubts().around(27_000, AHEAD, AHEAD).isEmpty());
    }
}
