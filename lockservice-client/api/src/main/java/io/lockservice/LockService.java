package io.lockservice;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockservice.spi.Setting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The locks, elections, files and services of a cell. Create one per program, and share it between threads.
 *
 * <pre>{@code
 * try (var cell = LockService.connect();
 *         var hold = cell.lock("/ls/local/app/nightly")) {
 *     System.out.println("token " + hold.token());
 * }
 * }</pre>
 *
 * <p>Each method that declares {@link InterruptedException} blocks, and an interrupt cancels the call. The cell may still execute a write
 * that was already sent. On an event loop, use {@link #async()} instead.
 *
 * <p>The client retries a call across all replicas until the call times out. The cell detects retries, so it never executes a write twice.
 * A call that fails throws a {@link CellException}, or an {@link IllegalArgumentException} if an argument is invalid.
 *
 * <p>Listeners and the work of leaders run on daemon threads of this object, where they may block.
 *
 * <p>Later releases may add methods to the interfaces of this package, so implement them only in tests.
 */
public interface LockService extends AutoCloseable {
    /**
     * Creates a client for the replicas at these URLs, such as {@code http://host:7301}. Same as {@code builder().urls(urls).connect()}.
     *
     * @see Builder#connect
     */
    static LockService connect(String... urls) {
        return builder().urls(urls).connect();
    }

    /** Returns a builder for a client that needs more settings than its URLs. */
    static Builder builder() {
        return new Builder();
    }

    /**
     * Waits until this program holds the lock. Use the result in a {@code try} statement.
     *
     * <p>Programs get the lock in the order of their arrival. The threads of one program queue among themselves, and enter the cell's queue
     * one at a time. Once this client has reached the cell, the call keeps waiting through outages.
     *
     * <p>Without {@link LockOption#reentrant}, this call fails if the calling thread has taken the same lock, and still holds it.
     * If you expect another thread to close that hold, wait with {@link #tryLock} or {@link #async()}, which skip this check.
     *
     * @param name the name of a node, such as {@code /ls/local/app/nightly}. The node need not exist
     * @throws CellException with the code {@code deadlock} if this thread already holds the lock
     */
    Hold lock(String name, LockOption... options) throws InterruptedException;

    /**
     * Same as {@link #lock}, but waits at most this long for other holders. {@link Duration#ZERO} takes the lock only if it is free.
     *
     * @throws LockBusyException if the lock was not free in time
     * @throws UnavailableException if the cell has not answered about two seconds after the end of {@code wait}
     */
    Hold tryLock(String name, Duration wait, LockOption... options) throws InterruptedException;

    /**
     * Waits until this program holds all these locks. It takes them in the order of their names, so two such calls cannot deadlock.
     *
     * <p>The hold is lost if any of the locks is. Its token is good for the resources of all. Once the client knows that one lock has
     * ended, the cell refuses each new write that this hold fences. The cell itself checks only the last lock. So if an operator releases
     * another one, a write that began before the news can succeed, and a sequencer that was read before it stays valid for a while.
     */
    default Hold lockAll(Collection<String> names, LockOption... options) throws InterruptedException {
        throw Providers.missing(this);
    }

    /** Same as {@link #lockAll}, with a limit like that of {@link #tryLock}. After a failure, the client releases all. */
    default Hold tryLockAll(Collection<String> names, Duration wait, LockOption... options)
            throws InterruptedException {
        throw Providers.missing(this);
    }

    /**
     * Makes this program a candidate in an election, and runs {@code work} each time it wins. This call blocks until the candidacy ends.
     *
     * <p>The program stops leading when the work returns. So if the work starts other threads to do its job, it must then block in
     * {@link Hold#waitLost()}.
     *
     * <p>If the leadership is lost, the client interrupts the work. Once the work has ended, the program rejoins the election. An exception
     * that the work throws after the loss is logged, not rethrown. So is a temporary failure of a call to the cell, such as an
     * {@link UnavailableException}, also as the cause of another exception: the program hands over, and rejoins after a short pause.
     *
     * <p>The candidacy ends when:
     *
     * <ul>
     *   <li>the work returns while the program is still the leader;
     *   <li>the work throws any other exception while the program leads, unless you pass {@link LockOption#retryOnError};
     *   <li>the calling thread is interrupted; or
     *   <li>the client is {@linkplain #close closed}, in which case this call returns normally.
     * </ul>
     *
     * <p>In the last two cases, the client {@linkplain LeaderWork#lead requests a stop}, and the next candidate takes over as soon as the
     * work has ended. If the work hangs, the next candidate has to wait for the {@link LockOption#stopTimeout} and the rest of the lease.
     * To hand over and remain a candidate, call {@link Hold#stepDown}.
     *
     * <p>A candidate keeps trying while the cell is unreachable, even if this client has never reached it.
     *
     * @param name the name of the election's lock
     * @throws E if the work throws it while this program is still the leader
     */
    <E extends Exception> void elect(String name, LeaderWork<E> work, LockOption... options)
            throws E, InterruptedException;

    /** Same as {@link #elect(String, LeaderWork, LockOption...)} without options. */
    default <E extends Exception> void elect(String name, LeaderWork<E> work) throws E, InterruptedException {
        elect(name, work, new LockOption[0]);
    }

    /** The same for a trailing lambda of Kotlin. */
    default void elect(String name, AnyLeaderWork work) throws Exception {
        elect(name, work::lead, new LockOption[0]);
    }

    /** The same for a trailing lambda, with options. */
    default void electWith(String name, List<LockOption> options, AnyLeaderWork work) throws Exception {
        elect(name, work::lead, options.toArray(LockOption[]::new));
    }

    /**
     * Joins a group of programs that split {@code count} shards evenly, and runs {@code work} for each shard of this program. Each shard is
     * an election with {@link LockOption#retryOnError}, named {@code DIRECTORY/shards/NUMBER}.
     *
     * <p>This call returns when the program is a member, or else after the timeout. The client then keeps trying.
     *
     * @param count 1 to 1,024
     * @throws CellException {@code shards-differ} if the group has another count, or another refusal of the cell
     */
    default Shards ownShards(String directory, int count, Shards.Work work, LockOption... options)
            throws InterruptedException {
        throw Providers.missing(this);
    }

    /** The same without options, for a trailing lambda of Kotlin. */
    default Shards ownShards(String directory, int count, Shards.Work work) throws InterruptedException {
        return ownShards(directory, count, work, new LockOption[0]);
    }

    /**
     * Returns the leader of an election, or the first holder of a lock; empty if there is none. See also {@link #watchLeader}.
     */
    Optional<Leader> leader(String name) throws InterruptedException;

    /** Calls {@code listener} with what {@link #leader} returns, now and after each change. The guarantees of {@link #watch} apply. */
    default Subscription watchLeader(String name, Listener<Optional<Leader>> listener) throws InterruptedException {
        throw Providers.missing(this);
    }

    /** Returns the file's current content; empty if the file does not exist. */
    Optional<CellFile> read(String name) throws InterruptedException;

    /**
     * Replaces the content of a file. Creates the file and the directories above it if they are missing.
     *
     * @return the new version
     * @throws VersionMismatchException if a condition of the options does not hold
     */
    String write(String name, byte[] content, WriteOption... options) throws InterruptedException;

    /** Same as {@link #write(String, byte[], WriteOption...)}, but writes a string, encoded as UTF-8. */
    default String write(String name, String text, WriteOption... options) throws InterruptedException {
        return write(name, text.getBytes(UTF_8), options);
    }

    /**
     * Returns the sorted names of a directory's children, relative to the directory. The list is empty if the directory does not exist.
     * More than 1,000 children are read in several pages, so the result may miss a change made during the call.
     */
    List<String> list(String directory) throws InterruptedException;

    /**
     * Deletes a file or an empty directory. The lock of that name stays, with its holders and waiters. A cell before version 11
     * ends it.
     *
     * @return false if the file or directory did not exist
     * @throws VersionMismatchException if a condition of the options does not hold
     */
    boolean delete(String name, WriteOption... options) throws InterruptedException;

    /** Begins a change of several files at once. Nothing is sent before {@link CellTransaction#commit}. */
    CellTransaction transaction();

    /**
     * Calls {@code listener} with the file's current content, and again after each change. The value is empty while the file is missing.
     *
     * <p>This method returns when the first call of the listener has ended, but see {@link Builder#startInBackground}. Calls come one at a time and in order. They may skip versions,
     * but always reach the newest. The watch survives outages. If the listener throws, the exception is logged and the watch continues.
     *
     * @throws CellException {@code not-a-file} if the name is that of a directory
     */
    Subscription watch(String name, Listener<Optional<CellFile>> listener) throws InterruptedException;

    /**
     * Same as {@link #watch}, for all files below a directory, by their names relative to it. The map is empty while the directory is
     * missing. The changes of a transaction appear together. The client keeps all these files in memory.
     */
    default Subscription watchDirectory(String directory, Listener<SortedMap<String, CellFile>> listener)
            throws InterruptedException {
        throw Providers.missing(this);
    }

    /**
     * Registers an instance of a service, and waits until other programs can find it. The instance stays registered until you close the
     * returned {@link Registration}. If the cell drops the instance, during an outage for example, the client registers it again.
     *
     * <p>A new registration immediately replaces an existing one with the same instance id and principal, even if they come from different
     * programs. To update an instance:
     *
     * <ol>
     *   <li>Call this method with the new endpoint.
     *   <li>Close the old registration. If you leave it open, the old endpoint comes back when the new registration ends.
     * </ol>
     *
     * <p>If this call fails, the client removes anything that the call stored in the cell. An open registration that the failed call
     * replaced is restored within 10 s.
     */
    Registration register(String service, Endpoint endpoint) throws InterruptedException;

    /** The same for an instance that starts as down, or has a check. This call does not wait until the instance is up. */
    default Registration register(String service, Endpoint endpoint, InstanceOption... options)
            throws InterruptedException {
        throw Providers.missing(this);
    }

    /** Asks the cell for the instances of a service that are up and have all these tags. */
    List<Endpoint> resolve(String service, String... tags) throws InterruptedException;

    /**
     * Calls {@code listener} with what {@link #resolve} returns, now and after each change. The delivery guarantees of {@link #watch}
     * apply. The listener is not called during an outage, so the program keeps its last list.
     */
    Subscription follow(String service, Listener<List<Endpoint>> listener, String... tags) throws InterruptedException;

    /** The same without tags, for a trailing lambda of Kotlin. */
    default Subscription follow(String service, Listener<List<Endpoint>> listener) throws InterruptedException {
        return follow(service, listener, new String[0]);
    }

    /**
     * Sends any other request of the HTTP API, with the same retries. The request has no session.
     *
     * @param method {@code GET}, {@code PUT}, {@code POST} or {@code DELETE}
     * @param path with its query, percent-encoded, such as {@code /v1/whoami}
     * @param json the body; empty for none
     * @param options only {@link WriteOption#fencedBy(Hold)} and {@link WriteOption#repeating}
     * @return the body of the reply
     */
    String request(String method, String path, String json, WriteOption... options) throws InterruptedException;

    /** Tells {@code observer} of later calls and of the connection, until you close the result. Does not block. */
    default Subscription observe(CellObserver observer) {
        throw Providers.missing(this);
    }

    /** Returns a view of this client whose calls return futures and never block. */
    AsyncLockService async();

    /**
     * Returns a valid name in {@code directory} for any key, such as a URL. Slashes, control characters and {@code %} become {@code %} and
     * two hex digits, so different keys have different names.
     *
     * @throws IllegalArgumentException if the key is empty, or has more than 255 bytes in that form. Use its hash then
     */
    default String nameOf(String directory, String key) {
        throw Providers.missing(this);
    }

    /**
     * Shuts the client down. The shutdown asks holders and leaders to stop, and ends waits, registrations and watches. Reads and writes
     * still work until the holders have stopped, so that they can save their state. A block that does not look at its hold runs to its end
     * as usual. Then the client releases the locks, and all calls fail with the code {@code closed}.
     *
     * <p>The client keeps renewing the lease while it waits for the program to close each {@link Hold}. The wait depends on who took the
     * lock:
     *
     * <ul>
     *   <li>the thread that calls this method: no wait;
     *   <li>a thread that has since ended, or a caller of {@link #async()}: up to one second;
     *   <li>any other thread: up to the client's {@linkplain Builder#timeout timeout}, or a leader's {@link LockOption#stopTimeout}.
     * </ul>
     *
     * <p>If a hold is not closed in time, a warning names it, and its lock stays until the lease expires.
     *
     * <p>If called on an event loop, from a listener or from a leader's work, this method starts the shutdown and returns at once.
     */
    @Override
    void close();

    /**
     * The settings of a client. Some settings take their default from an environment variable. A system property such as
     * {@code lockservice.urls} overrides the variable. Not thread-safe.
     */
    final class Builder {
        private final Map<Setting, String> settings = new EnumMap<>(Setting.class);

        private Builder() {}

        /**
         * The addresses of replicas, such as {@code http://host:7301}. Each string may be a comma-separated list. If no address is given,
         * the client uses {@code LOCKSERVICE_CELL}, or else ports 7301 to 7303 on this machine.
         */
        public Builder urls(String... urls) {
            if (urls.length == 0) {
                settings.remove(Setting.URLS);
                return this;
            }
            return set(Setting.URLS, String.join(",", List.of(urls)));
        }

        /**
         * Sets the id of the only cell that the client may use. The default is {@code LOCKSERVICE_CELL_ID}, or else the id of the first
         * cell that serves the client.
         */
        public Builder cellId(String id) {
            return set(Setting.CELL_ID, id);
        }

        /**
         * Sets the PEM file with the certificate of the cell's CA. The default is {@code LOCKSERVICE_AUTHORITY}, or else the CAs that Java
         * trusts.
         */
        public Builder authority(Path file) {
            return set(Setting.AUTHORITY, file);
        }

        /**
         * Sets the PEM files with the program's certificate and key. The defaults are {@code LOCKSERVICE_CERTIFICATE} and
         * {@code LOCKSERVICE_KEY}. Renewed files need no restart.
         */
        public Builder certificate(Path file, Path key) {
            return set(Setting.CERTIFICATE, file).set(Setting.KEY, key);
        }

        /** Sets the bearer token that authenticates the program. The default is {@code LOCKSERVICE_BEARER_TOKEN}. */
        public Builder bearerToken(String token) {
            settings.remove(Setting.BEARER_TOKEN_FILE);
            return set(Setting.BEARER_TOKEN, token);
        }

        /**
         * Sets the file that contains the bearer token. The default is {@code LOCKSERVICE_BEARER_TOKEN_FILE}. A renewed file needs no
         * restart.
         */
        public Builder bearerTokenFile(Path file) {
            settings.remove(Setting.BEARER_TOKEN);
            return set(Setting.BEARER_TOKEN_FILE, file);
        }

        /**
         * Sets the directory of all names that do not begin with a slash, such as {@code /ls/local/app}. The default is the system
         * property {@code lockservice.base-directory}. It does not apply to services, or to the path of a {@code request}.
         */
        public Builder baseDirectory(String directory) {
            return set(Setting.BASE_DIRECTORY, directory);
        }

        /** The name that others see beside this program's locks; default {@code java}. */
        public Builder name(String name) {
            return set(Setting.NAME, name);
        }

        /**
         * How long the cell keeps the locks and registrations of a program that has stopped renewing them: 1 s to a day, default 12 s. A
         * holder loses its lock if it cannot reach the cell for about half the lease.
         */
        public Builder lease(Duration lease) {
            return set(Setting.LEASE, lease);
        }

        /** How long a call tries to reach the cell; default 10 s. */
        public Builder timeout(Duration timeout) {
            return set(Setting.TIMEOUT, timeout);
        }

        /**
         * Sets the allowance for clock drift, which should equal the cell's {@code clock.driftPercent}; default 16. The client treats a
         * lease as shorter by this percentage.
         */
        public Builder driftPercent(int percent) {
            return set(Setting.DRIFT_PERCENT, percent);
        }

        /**
         * Whether the client learns all replicas from the cell, and calls its leader directly; default true. Set false if the program
         * reaches the cell only through a proxy or a tunnel, or should stay at the first of its addresses that serves.
         */
        public Builder discoverReplicas(boolean discovers) {
            return set(Setting.DISCOVER_REPLICAS, discovers);
        }

        /**
         * Whether the program can start during an outage; default false. If true, {@code register}, {@code follow} and the watches do not fail
         * after a temporary error. They return, and the client keeps trying in the background. So a listener may get its first call later:
         * {@link Subscription#started} and {@link Registration#started} tell when. A refusal fails the call, or is logged if it comes later.
         */
        public Builder startInBackground(boolean inBackground) {
            return set(Setting.START_IN_BACKGROUND, inBackground);
        }

        /**
         * Creates the client. Nothing is sent until you first use the client, so this method succeeds even while the cell is down.
         *
         * @throws IllegalArgumentException if a setting or an environment variable is invalid, or names a file that cannot be used
         */
        public LockService connect() {
            return Providers.find().connect(Map.copyOf(settings));
        }

        private Builder set(Setting setting, Object value) {
            settings.put(setting, value.toString());
            return this;
        }
    }
}
