package io.lockservice.server.evidence;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.IncompatibleThreadStateException;
import com.sun.jdi.ObjectReference;
import com.sun.jdi.ReferenceType;
import com.sun.jdi.StringReference;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.connect.ListeningConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.BreakpointRequest;
import com.sun.jdi.request.ClassPrepareRequest;
import com.sun.jdi.request.EventRequest;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * A debugger that sees each {@code FileChannel.force} of the test's own processes before it runs. It can stop them at an exact
 * sync, or leave syncs out. So the product needs no hooks.
 *
 * <p>A pattern here is a regular expression for the last names of a path. It may also name a caller, as in
 * {@code checkpoints in CheckpointStore.install}.
 *
 * <p>Threading: any.
 */
final class Syncs implements AutoCloseable {
    private static final String CHANNEL = "sun.nio.ch.FileChannelImpl";

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ListeningConnector connector = Bootstrap.virtualMachineManager().listeningConnectors().stream()
            .filter(each -> each.name().equals("com.sun.jdi.SocketListen"))
            .findFirst()
            .orElseThrow();
    private final Map<String, Connector.Argument> arguments = connector.defaultArguments();
    private final String port;
    private final Deque<String> awaited = new ArrayDeque<>();
    private @Nullable String stoppedAt;
    private volatile @Nullable String leftOut;
    private volatile @Nullable Exception failure;

    Syncs() throws IOException, IllegalConnectorArgumentsException {
        Objects.requireNonNull(arguments.get("localAddress")).setValue("127.0.0.1");
        String address = connector.startListening(arguments);
        port = address.substring(address.lastIndexOf(':') + 1);
        inBackground(this::accept);
    }

    /** The option with which a JVM connects to this debugger. */
    String jvmOption() {
        return "-agentlib:jdwp=transport=dt_socket,address=127.0.0.1:" + port;
    }

    /**
     * Waits for syncs of these patterns in this order, with any others between them. The last one never runs, nor does any later
     * sync of any process, until the next call. With an empty list, all syncs run.
     */
    synchronized void stopAt(List<String> patterns) {
        stoppedAt = null;
        awaited.clear();
        awaited.addAll(patterns);
    }

    /** The path at whose sync the processes have stopped, or null if they have not. */
    synchronized @Nullable String stoppedAt() {
        if (failure != null) {
            throw new IllegalStateException("the debugger has failed", failure);
        }
        return stoppedAt;
    }

    /** Plants a fault: syncs of this pattern return at once. */
    void leaveOut(String pattern) {
        leftOut = pattern;
    }

    private Void accept() throws Exception {
        while (!threads.isShutdown()) {
            try {
                VirtualMachine process = connector.accept(arguments);
                inBackground(() -> follow(process));
            } catch (IOException | VMDisconnectedException gone) {
                // The test has killed a process while it connected, or has closed this debugger.
            }
        }
        return null;
    }

    private Void follow(VirtualMachine process) throws Exception {
        ClassPrepareRequest loading = process.eventRequestManager().createClassPrepareRequest();
        loading.addClassFilter(CHANNEL);
        loading.enable();
        process.classesByName(CHANNEL).forEach(Syncs::setBreakpoint);
        while (!threads.isShutdown()) {
            EventSet events = process.eventQueue().remove();
            Event event = events.iterator().next();
            if (event instanceof ClassPrepareEvent loaded) {
                setBreakpoint(loaded.referenceType());
            }
            if (!(event instanceof BreakpointEvent sync) || mayGoOn(sync.thread())) {
                events.resume();
            }
        }
        return null;
    }

    private static void setBreakpoint(ReferenceType channel) {
        BreakpointRequest request = channel.virtualMachine()
                .eventRequestManager()
                .createBreakpointRequest(channel.methodsByName("force").get(0).location());
        // The other threads go on, so an answer that does not wait for its sync reaches the client.
        request.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
        request.enable();
    }

    private boolean mayGoOn(ThreadReference thread) throws Exception {
        ObjectReference channel = thread.frame(0).thisObject();
        String path =
                ((StringReference) channel.getValue(channel.referenceType().fieldByName("path"))).value();
        if (matches(thread, path, leftOut)) {
            thread.forceEarlyReturn(thread.virtualMachine().mirrorOfVoid());
        }
        return !stopsAt(thread, path);
    }

    private synchronized boolean stopsAt(ThreadReference thread, String path) throws IncompatibleThreadStateException {
        if (matches(thread, path, awaited.peek())) {
            awaited.remove();
            stoppedAt = awaited.isEmpty() ? path : null;
        }
        return stoppedAt != null;
    }

    private static boolean matches(ThreadReference thread, String path, @Nullable String pattern)
            throws IncompatibleThreadStateException {
        if (pattern == null) {
            return false;
        }
        String[] parts = pattern.split(" in ", 2);
        return path.matches(".*/(" + parts[0] + ")") && (parts.length == 1 || isIn(thread, parts[1]));
    }

    private static boolean isIn(ThreadReference thread, String method) throws IncompatibleThreadStateException {
        return thread.frames().stream()
                .map(frame -> frame.location().method())
                .anyMatch(each -> (each.declaringType().name() + "." + each.name()).endsWith("." + method));
    }

    private void inBackground(Callable<Void> work) {
        threads.execute(() -> {
            try {
                work.call();
            } catch (VMDisconnectedException ended) {
                // The process has ended.
            } catch (Exception failed) {
                failure = failed;
            }
        });
    }

    @Override
    public void close() throws IOException, IllegalConnectorArgumentsException {
        threads.shutdown();
        connector.stopListening(arguments);
    }
}
