package io.lockservice.server.recovery;

import static io.lockservice.server.storage.DataDirectoryException.unusable;

import io.lockservice.log.Configuration;
import io.lockservice.log.Member;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.storage.DamagedIdentity;
import io.lockservice.server.storage.DataDirectory;
import io.lockservice.server.storage.DataFile;
import io.lockservice.server.storage.DirectoryIdentity;
import io.lockservice.server.storage.DirectoryLock;
import io.lockservice.server.storage.KnownMembers;
import io.lockservice.server.storage.checkpoint.CheckpointStore;
import io.lockservice.server.storage.journal.JournalCorruption;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Decides what a start does about damage. It repairs what it can, and sets the data aside if other replicas have them.
 * Otherwise an operator must decide.
 *
 * <p>Threading: one thread that may block.
 *
 * @param self the id of this replica in {@code config}
 * @param path its data directory
 */
public record Recovery(CellConfig config, int self, Path path) {
    private static final Logger LOG = System.getLogger(Recovery.class.getName());

    /** The rest of a start. */
    public interface Attempt<T> {
        /** Starts from the data in {@code directory}, and closes it if that fails. */
        T start(DataDirectory directory) throws Exception;
    }

    /** Opens the directory for {@code attempt}. If that finds the journal damaged, tries once more with empty data. */
    public <T> T start(Attempt<T> attempt) throws Exception {
        try {
            return attempt.start(open());
        } catch (JournalCorruption damage) {
            distrustOrRefuse(damage);
        }
        return attempt.start(open());
    }

    private DataDirectory open() {
        try {
            return openAndReport();
        } catch (DamagedIdentity damage) {
            if (renewIdentity()) {
                LOG.log(
                        Level.WARNING,
                        "replica {0}: recreated the file, nothing is lost: {1}",
                        self,
                        damage.getMessage());
            } else {
                distrustOrRefuse(damage);
            }
            return openAndReport();
        }
    }

    private DataDirectory openAndReport() {
        DataDirectory directory = DirectoryOpener.open(path, config.cell(), self);
        try {
            for (Path each : Quarantine.in(path)) {
                LOG.log(
                        Level.WARNING,
                        "replica {0}: its data could not be trusted any more and were moved to {1}. The file distrusted there says"
                                + " why. The replica copies everything from the others before it votes again",
                        self,
                        each);
            }
        } catch (IOException failed) {
            directory.close();
            throw unusable(path, failed);
        }
        return directory;
    }

    private void distrustOrRefuse(RuntimeException damage) {
        if (!isOneOfSeveral(config, self, path)) {
            throw damage;
        }
        Quarantine.distrust(path, String.valueOf(damage.getMessage()));
    }

    /**
     * Whether other replicas have the data of replica {@code self}. The data of the only voter exist nowhere else, nor does
     * a restored backup before its cell starts. The configuration file is only used if the members are not known, because
     * it describes only the initial ones.
     */
    static boolean isOneOfSeveral(CellConfig config, int self, Path path) {
        Configuration known = KnownMembers.read(path);
        return known == null
                ? config.configuration().voters().stream().anyMatch(id -> id != self)
                        && !CheckpointStore.hasHeldBack(DataFile.CHECKPOINTS.in(path))
                : known.voters().stream().anyMatch(id -> id != self);
    }

    /**
     * Replaces a damaged identity if it is still certain which replica the data belong to. That is so if the recorded
     * members list this replica at its configured address. The journal refuses to open if its data incarnation is a
     * different one.
     *
     * @return whether the identity was replaced
     */
    private boolean renewIdentity() {
        CellConfig.Member now = config.member(self).orElseThrow();
        Configuration known = KnownMembers.read(path);
        Member then = known == null ? null : known.member(self).orElse(null);
        if (then == null
                || then.incarnation() == 0
                || !then.host().equals(now.host())
                || then.bus() != now.bus()
                || !Files.isDirectory(DataFile.JOURNAL.in(path))) {
            return false;
        }
        DirectoryLock.during(
                path,
                () -> DirectoryIdentity.recreate(config.cell(), self, then.incarnation())
                        .write(path));
        return true;
    }
}
