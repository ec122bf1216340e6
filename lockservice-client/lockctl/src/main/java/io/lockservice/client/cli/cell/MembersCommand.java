package io.lockservice.client.cli.cell;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.CellApi;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.ReasonOption;
import io.lockservice.client.cli.shell.Shell;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl members}: the parent of the commands that list and change the replicas. */
@Command(name = "members", description = "Lists, adds and removes replicas of a running cell, and changes their roles.")
public final class MembersCommand {
    /** Creates the command without its subcommands, which {@code Lockctl} adds. */
    public MembersCommand() {}

    /** {@code lockctl members list}: lists the replicas. */
    @Command(name = "list", description = "Lists the replicas.")
    public static final class ListMembers extends CellCommand {
        public ListMembers(Shell shell) {
            super(shell);
        }

        @Override
        protected int run(LockServiceClient client) throws InterruptedException {
            List<CellApi.Replica> replicas =
                    shell().call(client, CellApi.getCell()).members();
            shell().print(
                            Shell.listed("replicas", replicas, CellApi.Replica::json),
                            () -> Replicas.print(console(), replicas));
            return ExitStatus.DONE;
        }
    }

    /** {@code lockctl members add}: adds a replica. */
    @Command(
            name = "add",
            description =
                    "Adds a replica. It votes as soon as it has caught up, unless it is an observer. Start it with"
                            + " --join and an empty data directory.")
    public static final class Add extends CellCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "the id of the new replica")
        private int id;

        @Option(
                names = "--host",
                required = true,
                paramLabel = "HOST",
                description = "host name or IP address for the other replicas")
        private String host = "";

        @Option(names = "--bus", required = true, paramLabel = "PORT", description = "its port for the other replicas")
        private int bus;

        @Option(names = "--http", required = true, paramLabel = "PORT", description = "port of its HTTP API")
        private int http;

        @Option(names = "--observer", description = "it has the whole state and serves clients, but gets no vote")
        private boolean observer;

        @Mixin
        private final ReasonOption reason = new ReasonOption();

        public Add(Shell shell) {
            super(shell);
        }

        @Override
        protected int run(LockServiceClient client) throws InterruptedException {
            String done = "replica " + id + " was added and is catching up; `lockctl members list` shows "
                    + (observer ? "how far this observer is behind" : "when it votes");
            shell().show(
                            client,
                            reason.on(CellApi.addReplica(id, host, bus, http, observer)),
                            accepted -> console().line(done));
            return ExitStatus.DONE;
        }
    }

    /** {@code lockctl members promote}: makes an observer a voter. */
    @Command(name = "promote", description = "Makes an observer a voter. It must answer, and keep up with the log.")
    public static final class Promote extends CellCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "the id of the observer")
        private int id;

        @Mixin
        private final ReasonOption reason = new ReasonOption();

        public Promote(Shell shell) {
            super(shell);
        }

        @Override
        protected int run(LockServiceClient client) throws InterruptedException {
            String done = "replica " + id + " is a voter";
            shell().show(
                            client,
                            reason.on(CellApi.promoteReplica(id)),
                            accepted -> console().line(done));
            return ExitStatus.DONE;
        }
    }

    /** {@code lockctl members demote}: makes a voter an observer. */
    @Command(
            name = "demote",
            description = "Makes a voter an observer. A majority of the other voters must answer. A leader hands over.")
    public static final class Demote extends CellCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "the id of the voter")
        private int id;

        @Mixin
        private final ReasonOption reason = new ReasonOption();

        public Demote(Shell shell) {
            super(shell);
        }

        @Override
        protected int run(LockServiceClient client) throws InterruptedException {
            String done = "replica " + id + " is an observer";
            shell().show(
                            client,
                            reason.on(CellApi.demoteReplica(id)),
                            accepted -> console().line(done));
            return ExitStatus.DONE;
        }
    }

    /** {@code lockctl members remove}: removes a replica. */
    @Command(name = "remove", description = "Removes a replica. Its process then stops.")
    public static final class Remove extends CellCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "the id of the replica")
        private int id;

        @Option(
                names = "--force",
                description =
                        "removes it even if the running replicas are then not a majority; the cell stops until they are")
        private boolean force;

        @Mixin
        private final ReasonOption reason = new ReasonOption();

        public Remove(Shell shell) {
            super(shell);
        }

        @Override
        protected int run(LockServiceClient client) throws InterruptedException {
            String done = "replica " + id + " was removed";
            shell().show(
                            client,
                            reason.on(CellApi.removeReplica(id, force)),
                            accepted -> console().line(done));
            return ExitStatus.DONE;
        }
    }
}
