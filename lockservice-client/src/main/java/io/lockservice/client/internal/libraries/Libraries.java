package io.lockservice.client.internal.libraries;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.lockservice.client.internal.libraries.Library.Found;
import io.lockservice.client.internal.log.PlainLog;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The libraries that one part of the client needs. Turns a {@link LinkageError} into a {@link LibraryException}. A version is
 * never refused for its number, because an old one may work: an older Vert.x also needs only an older Netty. Thread-safe.
 */
public final class Libraries {
    public static final Libraries CLIENT = new Libraries("client", Library.VERTX, Library.NETTY, Library.JACKSON);
    public static final Libraries GRPC = new Libraries("adapter for gRPC", Library.GRPC);
    public static final Libraries KIT =
            new Libraries("test kit", Library.VERTX_FOR_KIT, Library.NETTY, Library.JACKSON, Library.MICROMETER);
    public static final Libraries CERTIFICATES = new Libraries("test kit with TLS", Library.BOUNCY_CASTLE);

    private static final String SERVER = "io.lockservice:lockservice-server:io.lockservice.server.EmbeddedCell";
    private static final String PACKAGES = "io.vertx.|io.netty.|com.fasterxml.jackson.";

    /** Causes can form a circle. */
    private static final int MAX_CAUSES = 32;

    private final String user;
    private final List<Library> needed;
    private volatile boolean isChecked;

    private Libraries(String user, Library... needed) {
        this.user = user;
        this.needed = List.of(needed);
    }

    /** Saves the time of the check, for a jar that has the tested versions inside. */
    public void trust() {
        isChecked = true;
    }

    /** Runs code that is the first to use these libraries. Throws a {@link LibraryException} if they do not fit. */
    public <T> T start(Supplier<T> code) {
        try {
            List<Found> doubtful = isChecked ? List.of() : doubtful();
            if (!doubtful.isEmpty() && needed.contains(Library.JACKSON)) {
                Trial.run();
            }
            T started = code.get();
            isChecked = true;
            doubtful.stream().filter(Found::isTooOld).forEach(this::warn);
            return started;
        } catch (LinkageError failure) {
            if (Shading.isOn()) {
                throw failure;
            }
            throw explain(failure);
        }
    }

    private void warn(Found old) {
        PlainLog.of(Libraries.class)
                .log(
                        System.Logger.Level.WARNING,
                        "the lockservice " + user + " may fail. " + old.problem() + " " + old.remedy());
    }

    /** The explanation of {@code failure} if one of the client's libraries has caused it with a {@link LinkageError}, else null. */
    public static @Nullable LibraryException explanationOf(@Nullable Throwable failure) {
        return !Shading.isOn() && causes(failure).anyMatch(Libraries::isOfLibrary)
                ? CLIENT.explain(Objects.requireNonNull(failure))
                : null;
    }

    /** Whether the failure is a {@link LinkageError} that concerns one of the client's libraries. The program's own code can throw one too. */
    private static boolean isOfLibrary(Throwable failure) {
        return failure instanceof LinkageError
                && Pattern.compile(PACKAGES)
                        .matcher(failure + " "
                                + Stream.of(failure.getStackTrace()).limit(1).toList())
                        .find();
    }

    /** Whether a library is too old, incomplete, or a mix of versions. */
    public boolean areDoubtful() {
        return !doubtful().isEmpty();
    }

    /** Whether {@code failure} has a {@link LinkageError} among its causes. */
    public static boolean isLinkage(Throwable failure) {
        return causes(failure).anyMatch(LinkageError.class::isInstance);
    }

    /** Says what is wrong with these libraries, which have caused {@code failure}. */
    public LibraryException explain(Throwable failure) {
        if (failure instanceof LibraryException explained) {
            return explained;
        }
        Throwable error = causes(failure)
                .filter(LinkageError.class::isInstance)
                .reduce((_, inner) -> inner)
                .orElse(failure);
        String failed = "The lockservice " + user + " cannot use the libraries on the class path (" + error
                + Jar.involvedIn(error) + "). ";
        Jar server = Jar.find(SERVER);
        if (this == KIT && server.isMissing()) {
            return new LibraryException(failed + "The class path has " + server + ".", server.remedy(), failure);
        }
        List<Found> doubtful = doubtful();
        if (!doubtful.isEmpty()) {
            return new LibraryException(
                    failed + join(doubtful, Found::problem, " "), join(doubtful, Found::remedy, " "), failure);
        }
        return new LibraryException(
                failed + "The class path has "
                        + join(needed, each -> each.find() + " (needed: " + each.lowest() + " or later)", ", ") + ".",
                "Find the library of that error with `mvn dependency:tree -Dverbose`. Let your build use the version that"
                        + " lockservice brings, and only one copy of it.",
                failure);
    }

    private List<Found> doubtful() {
        // The shaded client has its own libraries, whatever is on the class path.
        return Shading.isOn()
                ? List.of()
                : needed.stream().map(Library::find).filter(Found::isDoubtful).toList();
    }

    private static <T> String join(List<T> all, Function<T, String> text, String between) {
        return all.stream().map(text).collect(Collectors.joining(between));
    }

    private static Stream<Throwable> causes(@Nullable Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }

    /** Uses now what would first be used on an event loop, where an error reaches no caller. A class of its own, which may not link. */
    private static final class Trial {
        static String run() {
            String json = new JsonObject(Buffer.buffer("{\"a\":1}")).encode();
            // The channel uses this feature, which Vert.x does not need.
            String feature = JsonFactory.Feature.CHARSET_DETECTION.name();
            return JsonNodeFactory.instance.objectNode().put(feature, json).toString();
        }
    }
}
