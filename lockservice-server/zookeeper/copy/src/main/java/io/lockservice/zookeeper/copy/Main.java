package io.lockservice.zookeeper.copy;

import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command line. */
@Command(
        name = "lockservice-zookeeper-copy",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        sortOptions = false,
        usageHelpWidth = 110,
        description = {
            "Copies a tree of znodes from ZooKeeper to a cell, or back. A repeated run copies only what differs, deletions too.",
            "Run it while the programs still run, then stop them and run it with --final."
        },
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {
            "0:The copy is done, or the dry run has found no obstacle.",
            "1:The copy has failed, or the trees differ. It can be repeated.",
            "2:The command line or one of its files is wrong.",
            "3:There are obstacles."
        })
public final class Main implements Callable<Integer> {
    @Parameters(
            index = "0",
            paramLabel = "SOURCE",
            description = "A connect string, such as zk1:2181,zk2:2181. It may end with a chroot.")
    private String source = "";

    @Parameters(index = "1", paramLabel = "TARGET", description = "The same for the other side.")
    private String target = "";

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "PATH",
            description = "The top of the tree on both sides, below the chroots. Default: /")
    private String path = "/";

    @Option(names = "--dry-run", description = "List the obstacles, and write nothing.")
    private boolean isDry;

    @Option(names = "--final", description = "Demand that the source stands still, and compare both trees at the end.")
    private boolean isFinal;

    @Option(
            names = "--overwrite",
            description = "Replace a tree in the target that is not an earlier copy, as on the way back.")
    private boolean overwrites;

    @Option(
            names = "--source-config",
            paramLabel = "FILE",
            description = "Client properties for TLS, with ZooKeeper's or Kafka's keys.")
    private @Nullable Path sourceConfig;

    @Option(
            names = "--source-jaas",
            paramLabel = "FILE",
            description = "A JAAS file with the section Client, for DIGEST-MD5 or Kerberos.")
    private @Nullable Path sourceJaas;

    @Option(
            names = "--source-digest",
            paramLabel = "FILE",
            description =
                    "Digest logins, one user:password in each line. Default: the variable ZOOKEEPER_SOURCE_DIGEST")
    private @Nullable Path sourceDigest;

    @Option(names = "--target-config", paramLabel = "FILE", description = "As --source-config.")
    private @Nullable Path targetConfig;

    @Option(names = "--target-jaas", paramLabel = "FILE", description = "As --source-jaas.")
    private @Nullable Path targetJaas;

    @Option(
            names = "--target-digest",
            paramLabel = "FILE",
            description = "As --source-digest. Default: the variable ZOOKEEPER_TARGET_DIGEST")
    private @Nullable Path targetDigest;

    private final Map<String, String> environment;
    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean isTerminal;

    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {
                "lockservice-zookeeper-copy " + Main.class.getPackage().getImplementationVersion()
            };
        }
    }

    Main(Map<String, String> environment, PrintWriter out, PrintWriter err, boolean isTerminal) {
        this.environment = environment;
        this.out = out;
        this.err = err;
        this.isTerminal = isTerminal;
    }

    /** Runs the command, and ends the process. */
    public static void main(String[] arguments) {
        configureLibraries();
        // This loads the class while there is room.
        Failure.haltIfHeapIsFull(null);
        Thread.setDefaultUncaughtExceptionHandler((_, thrown) -> {
            Failure.haltIfHeapIsFull(thrown);
            thrown.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        boolean isTerminal = CommandLine.Help.Ansi.AUTO.enabled();
        System.exit(new Main(System.getenv(), writer(System.out), writer(System.err), isTerminal).run(arguments));
    }

    static void configureLibraries() {
        ClientLog.clear();
        // ZooKeeper's decoder reads this limit once. The limit of each connection is lower.
        System.setProperty(ZKClientConfig.JUTE_MAXBUFFER, String.valueOf(Integer.MAX_VALUE / 2));
        // ZooKeeper's client verifies host names itself. Netty would also do it if the client's properties forbid it.
        System.setProperty("io.netty.handler.ssl.defaultEndpointVerificationAlgorithm", "NONE");
    }

    private static PrintWriter writer(OutputStream stream) {
        return new PrintWriter(stream, true, StandardCharsets.UTF_8);
    }

    /** Returns the exit status. */
    int run(String... arguments) {
        return new CommandLine(this)
                .setOut(out)
                .setErr(err)
                .setExpandAtFiles(false)
                .execute(arguments);
    }

    @Override
    public Integer call() {
        try (Progress progress = new Progress(err, isTerminal)) {
            Address from = Address.parse(source, path);
            Address to = Address.parse(target, path);
            ClientSettings ofSource = new ClientSettings("source", sourceConfig, sourceJaas, sourceDigest, environment);
            ClientSettings ofTarget = new ClientSettings("target", targetConfig, targetJaas, targetDigest, environment);
            try (Ensemble first = new Ensemble(from, ofSource);
                    Ensemble second = new Ensemble(to, ofTarget)) {
                new Copy(first, second, new Copy.Options(isDry, isFinal, overwrites), progress, out).run();
            }
            return 0;
        } catch (Failure failure) {
            err.println(failure.getMessage());
            return failure.status();
        }
    }
}
