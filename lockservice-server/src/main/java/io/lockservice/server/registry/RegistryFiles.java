package io.lockservice.server.registry;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.InstanceMark;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.server.driver.ReplicaCalls;
import io.lockservice.server.registry.InstanceFiles.Registration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files of the registry from this replica's state, also those that only some may read. If one file of a batch cannot be read, the
 * whole batch fails.
 *
 * <p>Threading: the event loop of the replica.
 */
final class RegistryFiles {
    private static final System.Logger LOG = System.getLogger(RegistryFiles.class.getName());
    private static final long CALL_TIMEOUT_MS = 5_000;
    private static final int READS_AT_ONCE = 256;

    private final ReplicaCalls replica;
    private final Name root;
    private final Predicate<Name> isForAll;
    private final Runnable failed;
    private boolean closed;

    /**
     * Files below {@code root}.
     *
     * @param isForAll whether everybody may read a file
     * @param failed runs once for each read that fails
     */
    RegistryFiles(ReplicaCalls replica, Name root, Predicate<Name> isForAll, Runnable failed) {
        this.replica = replica;
        this.root = root;
        this.isForAll = isForAll;
        this.failed = failed;
    }

    /** The directory that contains the services. */
    Name root() {
        return root;
    }

    /** Drops the answers to all reads that are still open. */
    void close() {
        closed = true;
    }

    /** Reports a failed read. */
    void fail() {
        failed.run();
    }

    /** Reads this replica's state. */
    void ask(Request.Read what, BiConsumer<Answer, Reply> then) {
        ClientCall call = new ClientCall(what, ClientCall.REPLICA, null, null, null);
        replica.call(call, CALL_TIMEOUT_MS, Long.MAX_VALUE, answer -> {
            if (closed) {
                return;
            }
            try {
                then.accept(answer, answer.reply());
            } catch (RuntimeException broken) {
                // Without a new attempt the view would stay out of date for ever.
                LOG.log(System.Logger.Level.ERROR, "reading all services again after a failure", broken);
                failed.run();
            }
        });
    }

    /** Whether the node, or the children that were asked for, do not exist. */
    static boolean isNothingThere(Reply reply) {
        return reply instanceof Reply.Failed failed
                && (failed.problem().code() == ProblemCode.NO_SUCH_NODE
                        || failed.problem().code() == ProblemCode.NOT_A_DIRECTORY);
    }

    /** Reads instances in batches and puts them into {@code into} as of {@code revision}. Then calls {@code then}. */
    void read(Collection<Name> instances, Registrations into, long revision, Runnable then) {
        readRest(new ArrayDeque<>(instances), into, revision, then);
    }

    private void readRest(Deque<Name> unread, Registrations into, long revision, Runnable then) {
        if (unread.isEmpty()) {
            then.run();
            return;
        }
        List<Name> names = new ArrayList<>();
        while (!unread.isEmpty() && names.size() < READS_AT_ONCE) {
            names.add(unread.remove());
        }
        Reading reading = new Reading(into, revision, names.size(), () -> readRest(unread, into, revision, then));
        names.forEach(reading::read);
    }

    /** A batch of files. */
    private final class Reading {
        private final Registrations into;
        private final long revision;
        private final Runnable then;
        private int left;

        Reading(Registrations into, long revision, int files, Runnable then) {
            this.into = into;
            this.revision = revision;
            this.left = files;
            this.then = then;
        }

        void read(Name name) {
            ask(new Request.GetStat(name, true), (answer, reply) -> {
                if (!(reply instanceof Reply.Node) && !isNothingThere(reply)) {
                    giveUp();
                    return;
                }
                InstanceMark mark = InstanceMark.of(name);
                Registration found = mark == null ? Registration.of(reply) : null;
                if (mark != null) {
                    Content content = reply instanceof Reply.Node node ? node.content() : null;
                    update(mark.instanceOf(name), files -> files.with(mark, content));
                } else if (found != null && reply instanceof Reply.Node node && isOwnerless(node.stat())) {
                    putIfLocked(name, found);
                } else {
                    put(name, found);
                }
            });
        }

        /** Such a file belongs to a lock. Or its session has ended, and a handle or a lock-delay keeps it. */
        private static boolean isOwnerless(Stat file) {
            return file.ephemeral() && file.owner() == null;
        }

        private void putIfLocked(Name name, Registration found) {
            ask(new Request.GetLock(name), (answer, reply) -> {
                if (reply instanceof Reply.LockState lock) {
                    put(name, lock.holders().isEmpty() ? null : found);
                } else if (isNothingThere(reply)) {
                    put(name, null);
                } else if (isTooLarge(reply)) {
                    // Only a lock with very many holders or waiters has such a state.
                    put(name, found);
                } else {
                    giveUp();
                }
            });
        }

        private static boolean isTooLarge(Reply reply) {
            return reply instanceof Reply.Failed refused && refused.problem().code() == ProblemCode.CONTENT_TOO_LARGE;
        }

        private void put(Name name, @Nullable Registration registration) {
            update(name, files -> files.with(registration));
        }

        private void update(Name name, UnaryOperator<InstanceFiles> change) {
            if (left <= 0) {
                return;
            }
            into.put(name, change.apply(into.files(name)), isForAll.test(name), revision);
            left--;
            if (left == 0) {
                then.run();
            }
        }

        private void giveUp() {
            if (left > 0) {
                left = 0;
                failed.run();
            }
        }
    }
}
