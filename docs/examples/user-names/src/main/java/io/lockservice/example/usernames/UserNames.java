package io.lockservice.example.usernames;

import io.lockservice.CellException;
import io.lockservice.CellFile;
import io.lockservice.LockService;
import io.lockservice.VersionMismatchException;
import io.lockservice.WriteOption;
import java.util.Locale;
import java.util.Optional;

/**
 * Each user name is a file that contains its owner. Conditional writes decide all races, without a lock or a session. If an
 * answer is lost, the client repeats the write with the same idempotency key, so the winner never mistakes itself for a loser.
 */
public final class UserNames {
    private static final String USAGE =
            "usage: user-names.jar take OWNER NAME | give OWNER NAME NEW-OWNER | rename OWNER NAME NEW-NAME";

    private final LockService cell;

    public UserNames(LockService cell) {
        this.cell = cell;
    }

    static void main(String[] arguments) throws InterruptedException {
        boolean isDone = false;
        try (LockService cell = LockService.connect()) {
            isDone = new UserNames(cell).run(arguments);
            IO.println(isDone ? "done" : "refused: a name belongs to somebody else");
        } catch (IllegalArgumentException | CellException failure) {
            System.err.println(failure.getMessage());
            System.exit(2);
        }
        System.exit(isDone ? 0 : 1);
    }

    private boolean run(String[] words) throws InterruptedException {
        if (words.length == 3 && words[0].equals("take")) {
            return take(words[1], words[2]);
        } else if (words.length == 4 && words[0].equals("give")) {
            return give(words[1], words[2], words[3]);
        } else if (words.length == 4 && words[0].equals("rename")) {
            return rename(words[1], words[2], words[3]);
        }
        throw new IllegalArgumentException(USAGE);
    }

    /** Insert if absent. Returns false if the name is taken. */
    public boolean take(String owner, String name) throws InterruptedException {
        return writeIf(WriteOption.ifMissing(), name, owner);
    }

    /** Change if unchanged. The version also differs if the name was deleted and taken again since the read. */
    public boolean give(String owner, String name, String newOwner) throws InterruptedException {
        Optional<String> version = versionIfOwned(owner, name);
        return version.isPresent() && writeIf(WriteOption.ifVersion(version.get()), name, newOwner);
    }

    /** Conditions on two files need a transaction. The owner never has both names, or neither. */
    public boolean rename(String owner, String name, String newName) throws InterruptedException {
        Optional<String> version = versionIfOwned(owner, name);
        if (version.isEmpty()) {
            return false;
        }
        try {
            cell.transaction()
                    .ifVersion(file(name), version.get())
                    .ifMissing(file(newName))
                    .write(file(newName), owner)
                    .delete(file(name))
                    .commit();
            return true;
        } catch (VersionMismatchException refused) {
            return false;
        }
    }

    private Optional<String> versionIfOwned(String owner, String name) throws InterruptedException {
        return cell.read(file(name)).filter(found -> found.text().equals(owner)).map(CellFile::version);
    }

    private boolean writeIf(WriteOption condition, String name, String owner) throws InterruptedException {
        try {
            cell.write(file(name), owner, condition);
            return true;
        } catch (VersionMismatchException refused) {
            // Only this failure is a refusal. After an UnknownOutcomeException the write may have happened.
            return false;
        }
    }

    /** Names come from users, so they must not be able to name another file. Upper and lower case are the same name. */
    private static String file(String name) {
        if (!name.matches("[A-Za-z0-9_-]{1,32}")) {
            throw new IllegalArgumentException("a name has 1 to 32 letters, digits, '_' or '-', unlike '" + name + "'");
        }
        return "/ls/local/examples/user-names/" + name.toLowerCase(Locale.ROOT);
    }
}
