package io.lockservice.client.cli.cell;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.client.certs.CertificateDirectory;
import io.lockservice.client.certs.CertificateDirectory.Entry;
import io.lockservice.client.certs.CertificateFilesException;
import io.lockservice.client.certs.Subject;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.NamedPath;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.shell.Table;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code lockctl certs}: creates the certificates of a cell. Does not connect to it. */
@Command(
        name = "certs",
        description = {
            "Creates a certificate authority (CA), and certificates for the replicas and clients of a cell. Needs"
                    + " no running cell.",
            "  lockctl certs --replica lock-1 --replica lock-2 --replica lock-3 --client operator",
            "Without --replica and --client, the command creates certificates for three replicas on this machine"
                    + " and for a client named operator.",
            "Existing files are not overwritten. Keep authority.key secret, and do not copy it to the replicas:"
                    + " anyone who has this key can create certificates for any name."
        })
public final class CertsCommand implements Callable<Integer> {
    private static final int MAX_DAYS = 3_650;
    private static final int SOON_DAYS = 30;
    private static final Pattern REPLICA = Pattern.compile("(?:([0-9]{1,9})=)?(.*)");

    /** Enough to try a cell with TLS. */
    private static final List<Subject> LOCAL_CELL = List.of(
            Subject.replica(1, List.of("localhost")),
            Subject.replica(2, List.of("localhost")),
            Subject.replica(3, List.of("localhost")),
            Subject.client("operator"));

    private final Shell shell;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            converter = NamedPath.class,
            description = "the directory for the files; default certs")
    private Path directory = Path.of("certs");

    @Option(
            names = "--replica",
            paramLabel = "[ID=]HOST[,HOST...]",
            description =
                    "host names and IP addresses of a replica, as in the addresses that clients and other replicas use. Can be"
                            + " repeated. Ids count from 1, or from the last one given")
    private List<String> replicas = List.of();

    @Option(
            names = "--client",
            paramLabel = "NAME",
            description = "name of a client, such as operator. Can be repeated")
    private List<String> clients = List.of();

    @Option(names = "--days", paramLabel = "NUMBER", description = "how long new certificates are valid; default 365")
    private int days = 365;

    @Option(
            names = "--renew",
            description =
                    "replaces the certificates of these replicas and clients, or of all if none is given. Their keys stay")
    private boolean renew;

    @Option(
            names = "--revoke",
            paramLabel = "NAME",
            description =
                    "adds the certificate of this client or replica to the revocation list withdrawn.txt, and deletes its key."
                            + " Can be repeated. With --client or --replica, the name gets a new certificate")
    private List<String> withdrawn = List.of();

    public CertsCommand(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() {
        if (days < 1 || days > MAX_DAYS) {
            throw CommandFailure.usage("--days must be 1 to " + MAX_DAYS + ", not " + days);
        }
        List<Subject> given = subjects();
        if (renew && !withdrawn.isEmpty()) {
            throw CommandFailure.usage("give either --renew or --revoke");
        }
        Clock clock = Clock.systemUTC();
        CertificateDirectory files = new CertificateDirectory(directory, clock, Duration.ofDays(days));
        try {
            print(renew ? files.renew(given) : revokeAndAdd(files, given), LocalDate.now(clock));
        } catch (CertificateFilesException unusable) {
            throw CommandFailure.refused("bad-file", String.valueOf(unusable.getMessage()));
        }
        return ExitStatus.DONE;
    }

    private List<Entry> revokeAndAdd(CertificateDirectory files, List<Subject> given) {
        if (withdrawn.isEmpty()) {
            return files.add(given.isEmpty() ? LOCAL_CELL : given);
        }
        List<Entry> entries = new ArrayList<>(files.withdraw(withdrawn));
        shell.console()
                .note(
                        "copy " + files.withdrawn()
                                + " to each replica, next to its authority.pem. The revocation takes effect there within seconds");
        if (!given.isEmpty()) {
            entries.addAll(files.add(given));
        }
        return entries;
    }

    private List<Subject> subjects() {
        List<Subject> subjects = new ArrayList<>();
        Set<String> names = new HashSet<>();
        int id = 0;
        try {
            for (String replica : replicas) {
                Matcher parts = REPLICA.matcher(replica);
                // Matches any text on one line; a host name cannot have several.
                String hosts = parts.matches() ? parts.group(2) : replica;
                id = parts.matches() && parts.group(1) != null ? Integer.parseInt(parts.group(1)) : id + 1;
                subjects.add(Subject.replica(id, List.of(hosts.split(",", -1))));
            }
            clients.forEach(client -> subjects.add(Subject.client(client)));
        } catch (IllegalArgumentException wrong) {
            throw CommandFailure.usage(String.valueOf(wrong.getMessage()));
        }
        for (Subject subject : subjects) {
            if (!names.add(subject.name())) {
                throw CommandFailure.usage(subject.name() + " is given twice");
            }
        }
        return subjects;
    }

    private void print(List<Entry> entries, LocalDate today) {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        for (Entry entry : entries) {
            ObjectNode json = list.addObject()
                    .put("name", entry.name())
                    .put("expires", entry.expires().toString())
                    .put("change", change(entry));
            entry.hosts().forEach(json.putArray("hosts")::add);
        }
        shell.print(Shell.listed("certificates", list), () -> {
            Table table = new Table(shell.console(), "NAME", "EXPIRES", "CHANGE", "HOSTS");
            for (Entry entry : entries) {
                table.row(entry.name(), entry.expires().toString(), change(entry), String.join(", ", entry.hosts()));
            }
            table.print();
        });
        entries.stream()
                .filter(entry -> entry.change() != CertificateDirectory.Change.WITHDRAWN)
                .filter(entry -> entry.expires().isBefore(today.plusDays(Math.min(SOON_DAYS, days))))
                .forEach(this::warn);
    }

    private void warn(Entry entry) {
        boolean canBeRenewed = !entry.name().equals(CertificateDirectory.AUTHORITY);
        shell.console()
                .note("the certificate of " + entry.name() + " expires on " + entry.expires() + "; "
                        + (canBeRenewed
                                ? "run this again with --renew"
                                : "create new certificates in another directory"));
    }

    private static String change(Entry entry) {
        return entry.change().name().toLowerCase(Locale.ROOT);
    }
}
