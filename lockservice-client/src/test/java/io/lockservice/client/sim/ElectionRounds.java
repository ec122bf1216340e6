package io.lockservice.client.sim;

import io.lockservice.client.election.Candidate;
import io.lockservice.client.election.ElectionOptions;
import io.lockservice.client.election.LatchListener;
import io.lockservice.client.election.LeaderElection;
import io.lockservice.client.election.LeaderLatch;
import io.lockservice.client.election.Leadership;
import io.lockservice.client.virtual.Cell;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Candidates or latches that stand for a while, resign, and close. In the calm one of them leads, and the others wait. */
final class ElectionRounds implements Rounds {
    private final World world;
    private final boolean isLatch;
    private final String name;
    private final Map<Terms, BooleanSupplier> standing = new LinkedHashMap<>();

    /** What elections and latches have in common. */
    private record Candidacy(Supplier<Future<Void>> resign, Runnable close, Supplier<Future<Void>> shutdown) {}

    ElectionRounds(World world, boolean isLatch) {
        this.world = world;
        this.isLatch = isLatch;
        this.name = Cell.ROOT + (isLatch ? "/latch" : "/election");
    }

    @Override
    public int maxStrands() {
        return 2;
    }

    @Override
    public Future<?> round(Program program, String strand) {
        Terms terms = new Terms(program, name);
        ElectionOptions options = ElectionOptions.named(program.name).withSession(program.options);
        if (isLatch) {
            return stand(program, terms, latch(program, terms, options), () -> true);
        }
        Candidate candidate = new Candidate() {
            @Override
            public void elected(Leadership leadership) {
                terms.begin(leadership);
            }

            @Override
            public void revoked() {
                terms.end();
            }
        };
        if (program.random.percent(50)) {
            return stand(
                    program, terms, of(LeaderElection.candidate(program.client, name, candidate, options)), () -> true);
        }
        return program.session()
                .compose(session -> stand(
                        program,
                        terms,
                        of(LeaderElection.candidate(session, name, candidate, options)),
                        () -> !program.hasClosed(session)));
    }

    @Override
    public void expectSettled() {
        long leaders = standing.keySet().stream().filter(Terms::isLeading).count();
        boolean isWanted = standing.values().stream().anyMatch(BooleanSupplier::getAsBoolean);
        world.trace.expect(isWanted ? leaders == 1 : leaders <= 1, () -> name + " has " + leaders + " leaders");
    }

    private Future<?> stand(Program program, Terms terms, Candidacy candidacy, BooleanSupplier hasSession) {
        standing.put(terms, () -> !program.isClosed() && hasSession.getAsBoolean());
        world.beliefs.interest(program.name, name, () -> standing.containsKey(terms));
        return program.work(10_000)
                .compose(ignored -> {
                    program.watch("resigning", candidacy.resign().get());
                    return program.stand();
                })
                .compose(ignored -> {
                    standing.remove(terms);
                    if (program.random.percent(30)) {
                        candidacy.close().run();
                    }
                    return program.watch(
                            "closing the candidacy", candidacy.shutdown().get());
                })
                .onSuccess(closed -> terms.expectStopped());
    }

    private static Candidacy of(LeaderElection election) {
        return new Candidacy(election::resign, election::close, election::shutdown);
    }

    private Candidacy latch(Program program, Terms terms, ElectionOptions options) {
        LeaderLatch latch = LeaderLatch.of(program.client, name, options);
        LatchListener listener = new LatchListener() {
            @Override
            public void isLeader(Leadership leadership) {
                terms.begin(leadership);
            }

            @Override
            public void notLeader() {
                terms.end();
            }
        };
        if (program.random.percent(50)) {
            latch.addListener(listener);
        } else {
            terms.follow(latch);
        }
        latch.start();
        program.watchEndless("waiting at the latch", latch.whenLeader());
        return new Candidacy(latch::resign, latch::close, latch::shutdown);
    }
}
