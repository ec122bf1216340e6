package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Crew;
import io.lockservice.comparison.load.Operation;
import io.lockservice.comparison.load.Participant;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Product;
import io.lockservice.comparison.result.Subject;
import io.lockservice.comparison.system.Cluster;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The order of the measurements and turns in the parts of the comparison. */
public record Programme(Stage stage, Site site, Product product) {
    /** The writes, and the reads, in a pass of the warm-up. Locks are half as many. */
    private static final int PASS = 5_000;

    /** The operations of each kind without concurrency in a pass. */
    private static final int PASS_ALONE = 150;

    private static final int COLD_TIMES = 5;

    /** From the first operation to the failures, which come last because they leave cold servers. */
    public void plain() throws Exception {
        stage.measure(Subject.COLD_LOCKS, this::coldLocks);
        stage.warmUp(() -> {
            passAlone();
            pass();
        });
        stage.endTurnOfWrites();
        stage.repeat(this::rates);
        stage.repeat(() -> {
            if (product == Product.ZOOKEEPER || product == Product.ZOOKEEPER_PORT) {
                longRate(Subject.WRITES_OF_MANY, Participant::write);
                site.cluster().awaitPostponedWork();
            }
            stage.endTurn();
        });
        // One long turn, because hundreds of watchers that wait would disturb the other systems.
        stage.measure(Subject.WATCHERS, watchers -> Watching.measure(site, watchers));
        site.participants().close();
        if (product != Product.ZOOKEEPER_PORT) {
            stage.endTurn();
            stage.repeat(() -> {
                stage.measure(Subject.ELECTIONS, elections -> HandOver.measure(site, elections));
                stage.endTurn();
            });
            stage.repeat(this::failures);
        }
    }

    private Map<Figure, Double> coldLocks(int clients) throws Exception {
        Map<Figure, Double> figures = new Rates(site, Participant::lock, 1)
                .measure(site.participants().take(clients), 0, COLD_TIMES * site.seconds());
        figures.remove(Figure.COMPILING_PERCENT);
        return figures;
    }

    /** The loads that write follow each other without a rest, in which a cell would write its checkpoints for free. */
    private void rates() throws InterruptedException {
        rate(Subject.READS, Participant::read, 1);
        stage.endTurn();
        rate(Subject.HAND_OFFS, Participant::lockShared, 1);
        rate(Subject.LOCKS_ALONE, Participant::lock, 1);
        rate(Subject.WRITES_ALONE, Participant::write, 1);
        longRate(Subject.LOCKS, Participant::lock);
        longRate(Subject.WRITES, Participant::write);
        stage.endTurnOfWrites();
    }

    /** The killed leader is the server that returns. A system settles while the others have their turns. */
    private void failures() throws InterruptedException {
        stage.measure(Subject.LEADER_FROZEN, clients -> LeaderFailure.FROZEN.measure(site, clients));
        stage.endTurnOfWrites();
        stage.measure(Subject.LEADER_KILLED, clients -> LeaderFailure.KILLED.measure(site, clients));
        stage.measure(Subject.RETURN, clients -> Return.measure(site, clients));
        stage.endTurnOfWrites();
    }

    /** The rates of many clients, for servers with TLS. */
    public void tls() throws Exception {
        stage.warmUp(this::pass);
        stage.endTurnOfWrites();
        stage.repeat(() -> {
            rate(Subject.TLS_READS, Participant::read, 1);
            stage.endTurn();
            longRate(Subject.TLS_LOCKS, Participant::lock);
            longRate(Subject.TLS_WRITES, Participant::write);
            stage.endTurnOfWrites();
        });
    }

    /** One turn, because a storm needs new servers. */
    public void storm() {
        stage.measure(Subject.STORM, clients -> Storm.measure(site, clients));
    }

    /** The servers are dead between their turns, so they cannot prepare the next start. */
    public void restart() throws Exception {
        Restart.fill(site, stage.settings().sizeOf(Subject.RESTART));
        restarts(Subject.RESTART, Cluster::kill);
        // These come last, because a graceful shutdown can leave a checkpoint that all later starts would use.
        stage.endTurn();
        site.cluster().startAll();
        site.cluster().awaitReady();
        restarts(Subject.GRACEFUL_RESTART, Cluster::stop);
    }

    private void restarts(Subject subject, Restart.Ending ending) throws Exception {
        ending.endAll(site.cluster());
        stage.repeat(() -> {
            stage.endTurn();
            stage.measure(subject, files -> Restart.measure(site, files, ending));
        });
    }

    /** Rolling restarts under a steady load. */
    public void rolling() throws Exception {
        stage.repeat(() -> {
            stage.endTurnOfWrites();
            stage.measure(Subject.ROLLING_RESTART, clients -> RollingRestart.measure(site, clients));
        });
    }

    /** The systems are idle at the same time, which shortens the wait. */
    public void footprint() throws Exception {
        Instant started = Instant.now();
        stage.endTurn();
        stage.measure(Subject.IDLE_EMPTY, _ -> Footprint.measure(site.cluster(), started));
        stage.endTurn();
        stage.measure(Subject.FILLED, files -> {
            Restart.fill(site, files);
            return Footprint.memory(site.cluster());
        });
        Instant filled = Instant.now();
        stage.endTurnOfWrites();
        stage.measure(Subject.IDLE_FILLED, _ -> Footprint.measure(site.cluster(), filled));
    }

    /** The reads of limited servers, and what a cell's page on tuning needs. */
    public void scaling() throws Exception {
        Scaling scaling = new Scaling(stage, site);
        scaling.reads();
        if (product.isCell()) {
            scaling.tuning();
        }
    }

    /** The writes and the heap of servers with many files. */
    public void files() {
        stage.measure(Subject.FILES, files -> Restart.measureFull(site, files));
    }

    /** Sessions that are only kept alive. */
    public void sessions() throws Exception {
        stage.warmUp(this::pass);
        stage.measure(Subject.SESSIONS, sessions -> Sessions.USUAL.measure(site, sessions));
        stage.measure(Subject.LONG_SESSIONS, sessions -> Sessions.LONG.measure(site, sessions));
    }

    private void rate(Subject subject, Operation operation, double times) {
        stage.measure(
                subject,
                clients -> new Rates(site, operation, 1)
                        .measure(site.participants().take(clients), Rates.SETTLE_SECONDS, times * site.seconds()));
    }

    private void longRate(Subject subject, Operation operation) {
        rate(subject, operation, Rates.LONG_TIMES);
    }

    private void pass() throws Exception {
        List<Participant> all = site.participants().take(Subject.WRITES.size());
        Crew.repeat(all, Participant::lock, PASS / 2 / all.size());
        Crew.repeat(all, Participant::write, PASS / all.size());
        Crew.repeat(all, Participant::read, PASS / all.size());
    }

    private void passAlone() throws Exception {
        List<Participant> all = site.participants().take(Subject.HAND_OFFS.size());
        Crew.repeat(all, Participant::lockShared, PASS_ALONE / all.size());
        Crew.repeat(all.subList(0, 1), Participant::lock, PASS_ALONE);
        Crew.repeat(all.subList(0, 1), Participant::write, PASS_ALONE);
    }
}
