package io.lockservice.cell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.lockservice.api.Ledger;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.wire.Feature;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * All constants that affect the result of a command. They are the same in every version, because a changed constant
 * would give old logs another state. If you need a new value, add a {@link Feature} that uses it, and keep the old value for
 * old commands.
 */
final class LimitsTest {
    /** Tags of formats, which the tests of the formats check. */
    private static final Set<String> FORMATS = Set.of("CommandCodec", "StateRecords");

    /** No command depends on these. */
    private static final Set<String> ESTIMATES =
            Set.of("RestoreDelays", "WriteCostEstimator", "ObjectSizes", "ReadBytes", "StatusChanges");

    @Test
    void limitsThatReplicasMustShareAreThoseOfVersion1() throws ReflectiveOperationException {
        Map<String, Long> limits = new TreeMap<>();
        for (JavaClass type : new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.lockservice.cell")) {
            for (JavaField field : type.getFields()) {
                boolean isNumber =
                        List.of("int", "long").contains(field.getRawType().getName());
                if (isNumber
                        && field.getModifiers().contains(JavaModifier.STATIC)
                        && !FORMATS.contains(type.getSimpleName())
                        && !ESTIMATES.contains(type.getSimpleName())) {
                    limits.put(type.getSimpleName() + "." + field.getName(), valueOf(field.reflect()));
                }
            }
        }
        Map<String, Long> known = new TreeMap<>(Map.of(
                "EndedHolds.KEPT", 10_000L,
                "EventLog.KEPT", 100_000L,
                "Inboxes.KEPT", 1_000L,
                "Lock.ENDED_KEPT", 16L,
                "RequestOutcomes.KEPT", 16_384L));
        // These count only once a leader has set a limit for the heap.
        known.putAll(Map.of(
                "Inboxes.ENTRY_BYTES",
                64L,
                "Inboxes.FEWEST",
                4L,
                "Inboxes.NOTICE_BYTES",
                320L,
                "State.HOLDERS_IN_A_REFUSAL",
                16L));
        // These count only once a leader has set the size of a chunk.
        known.putAll(Map.of(
                "CommandConflicts.MAX_EXAMINED",
                100L,
                "PendingWork.ANNOUNCEMENTS_IN_A_CHANGE",
                4L,
                "PendingWork.DELIVERIES_IN_A_CHANGE",
                2L));
        // These affect only reads and the count of the heap.
        known.put("CommandFailed.serialVersionUID", 1L);
        known.put("EntryPoints.MAX", 1_000L);
        known.putAll(Map.of("HistoryReads.MAX_EXAMINED", 5_000L, "RollbackPlanner.MAX_NAMES", 50_000L));
        known.putAll(Map.of("RollbackPlanner.MAX_LISTED", 1_000L, "RollbackPlanner.MAX_IN_A_TRANSACTION", 500L));
        known.put("SessionContents.MAX_BYTES_PER_CHAR", 6L);
        known.putAll(Map.of("Node.DRAIN_ROOM_BYTES", 1_000L, "Node.MARK_BYTES", 150L));
        known.putAll(Map.of("Queries.MAX_HIDDEN_LOCKS", 5_000L, "PendingTrees.TREE_BYTES", 8_000L));
        known.putAll(Map.of("Descendants.MAX_EXAMINED", 5_000L, "PendingDeliveries.DELIVERY_BYTES", 300L));
        known.putAll(Map.of("PendingChanges.MAX_EXAMINED", 100L, "CallConflicts.MAX_OF_A_SESSION", 1_000L));
        known.putAll(Map.of("IndexedList.FEW", 16L, "SortedTree.SLACK", 3L, "WaitCycle.MAX_LOOKED_BACK", 1_000L));
        known.putAll(Map.of("HistoryReads.MAX_OFFERED", 10L, "ProtectedDeletions.ENTRY_BYTES", 40L));
        known.putAll(Map.of("UnnotedChunks.MIN_SIZE", 100L, "UnnotedChunks.LONGEST_MS", 30_000L));
        known.put("UnnotedChunks.MAX_REVISIONS_BETWEEN", 100L);
        // These count only with the history's notes.
        known.putAll(Map.of("ClockDoubts.MAX", 32L, "ClockDoubts.MAX_EXAMINED", 10_000L));
        known.putAll(Map.of("ClockDoubts.OPEN", Long.MAX_VALUE, "ClockDoubts.TOLERANCE_MS", 1_000L));
        known.put("History.MAX_LATER_ACLS", 8L);
        // This one counts only for long names and attributes.
        known.put("EventLog.MAX_LONG_CHARS", 256L << 10);
        // These count only once the history has begun.
        known.putAll(Map.of("History.DEFAULT_VERSIONS", 20L, "History.HEAP_SHARE", 8L));
        known.put("History.MAX_DROPPED", 10_000L);
        known.putAll(Map.of("HistoryRules.MAX", 2_000L, "PastVersion.FIXED_BYTES", 450L));
        // This one counts only in the files view.
        known.put("FilesView.MAX_SEARCHED", 32L);
        // This one counts only once a lock and a semaphore exclude each other.
        known.put("Semaphores.MAX_DIGITS", 4L);
        // This one counts only with strict ACLs.
        known.put("AclRules.MAX", 2_000L);
        // These two bound a report, which is not replicated.
        known.putAll(Map.of("UngrantedUses.MAX", 500L, "UngrantedUses.MAX_EXAMINED", 20_000L));
        // These only save work.
        known.putAll(Map.of(
                "DeferredHashes.MAX_DEFERRED", 256L, "Final.MAX_DEFERRED_BYTES", 256L, "HistoryScope.BITS", 4_096L));
        // These constants affect how data is stored or read, not the data itself.
        known.putAll(Map.of(
                "EventLog.BLOCK",
                1_024L,
                "Namespace.MAX_UNSUMMED",
                1_000L,
                "AclPages.NODES_LOOKED_AT",
                10_000L,
                "AclFiles.MAX_LISTED_BYTES",
                6L << 20,
                "Inboxes.INBOX_BYTES",
                200L,
                "Outcome.LARGE_BYTES",
                4_096L,
                "Queries.EVENTS_LOOKED_AT",
                5_000L,
                "Totals.SLASHES_BEFORE_CHILD",
                3L,
                "Waiting.KEPT",
                -1L));
        assertEquals(known, limits);
    }

    private static long valueOf(Field field) throws ReflectiveOperationException {
        field.setAccessible(true);
        return ((Number) field.get(null)).longValue();
    }

    @Test
    void theLimitsOfNamesAreThoseOfVersion1() {
        assertEquals(List.of(1_024, 32, 255), List.of(Name.MAX_BYTES, Name.MAX_COMPONENTS, Name.MAX_COMPONENT_BYTES));
    }

    @Test
    void theLimitsOfZnodesAreThoseOfVersion8() {
        assertEquals(
                List.of(16_384, 1_024, 65_536),
                List.of(Name.MAX_ZNODE_BYTES, Name.MAX_ZNODE_COMPONENTS, Ledger.MAX_ZNODE_ATTRIBUTE_CHARS));
    }

    @Test
    void theRefusalsThatAreRememberedNeverChange() {
        assertEquals(
                List.of(
                        ProblemCode.PERMISSION_DENIED,
                        ProblemCode.NO_SUCH_NODE,
                        ProblemCode.LOCK_HELD,
                        ProblemCode.LOCK_DELAYED,
                        ProblemCode.DEADLOCK,
                        ProblemCode.PERMITS_DIFFER,
                        ProblemCode.NOT_HELD,
                        ProblemCode.NODE_EXISTS,
                        ProblemCode.NOT_EMPTY,
                        ProblemCode.NOT_A_FILE,
                        ProblemCode.NOT_A_DIRECTORY,
                        ProblemCode.SESSION_EXPIRED,
                        ProblemCode.GENERATION_MISMATCH,
                        ProblemCode.SEQUENCER_INVALID),
                Arrays.stream(ProblemCode.values()).filter(ProblemCode::kept).toList());
    }
}
