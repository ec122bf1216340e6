package io.lockservice.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.log.DiskSpace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskWatchTest {
    private final FakeDisk disk = new FakeDisk();
    private final List<DiskSpace> told = new ArrayList<>();
    private final List<Boolean> spare = new ArrayList<>();
    private final DiskWatch watch =
            new DiskWatch("replica 1", new DiskLimits(1_000, 100), disk, Runnable::run, told::add, spare::add);

    /** A disk without files. */
    private static final class FakeDisk implements DiskWatch.Disk {
        private long freeBytes = 10_000;
        private long checkpointBytes;
        private long unfinishedBytes;
        private boolean waiting;
        private boolean reserve;
        private boolean broken;
        private boolean fitsReserve = true;
        private int tries;
        private long spareForPast;

        @Override
        public boolean sweepPast(long spareBytes) {
            spareForPast = spareBytes;
            return false;
        }

        @Override
        public long freeBytes() throws IOException {
            if (broken) {
                throw new IOException("no answer");
            }
            return freeBytes;
        }

        @Override
        public long checkpointBytes() {
            return checkpointBytes;
        }

        @Override
        public long unfinishedBytes() {
            return unfinishedBytes;
        }

        @Override
        public boolean isJournalWaiting() {
            return waiting;
        }

        @Override
        public boolean hasReserve() {
            return reserve;
        }

        @Override
        public void makeReserve() throws IOException {
            tries++;
            if (!fitsReserve) {
                throw new IOException("No space left on device");
            }
            reserve = true;
            freeBytes -= 100;
        }
    }

    private void checkFreeSpace(long freeBytes) {
        disk.freeBytes = freeBytes;
        watch.checkFreeSpace();
    }

    @Test
    void aMissingReserveCostsThePastOnlyIfItCannotBeMade() {
        disk.fitsReserve = false;
        watch.checkFreeSpace();
        assertEquals(8_900, disk.spareForPast);

        watch.checkFreeSpace();
        assertTrue(disk.spareForPast < 0);
    }

    @Test
    void createsTheReserveAndReportsNothingIfThereIsEnoughSpace() {
        watch.checkFreeSpace();
        assertEquals(9_900, disk.freeBytes);
        watch.checkFreeSpace();
        assertEquals(9_900, disk.freeBytes);
        assertEquals(List.of(), told);
    }

    @Test
    void hasNoSpareRoomIfAnEarlyCheckpointCouldMakeTheDiskNearlyFull() {
        disk.checkpointBytes = 2_000;
        watch.checkFreeSpace();
        checkFreeSpace(7_000);
        assertEquals(List.of(), spare);
        checkFreeSpace(6_999);
        checkFreeSpace(3_000);
        assertEquals(List.of(false), spare);
        checkFreeSpace(7_000);
        assertEquals(List.of(false, true), spare);
        assertEquals(List.of(), told);
    }

    @Test
    void reportsLowSpaceUntilThereIsClearlyEnough() {
        watch.checkFreeSpace();
        checkFreeSpace(1_000);
        assertEquals(List.of(), told);
        checkFreeSpace(999);
        checkFreeSpace(1_249);
        assertEquals(List.of(DiskSpace.LOW), told);
        checkFreeSpace(1_250);
        assertEquals(List.of(DiskSpace.LOW, DiskSpace.ENOUGH), told);
    }

    @Test
    void createsTheReserveOnlyIfEnoughSpaceRemains() {
        checkFreeSpace(1_099);
        assertEquals(List.of(DiskSpace.LOW), told);
        assertEquals(1_099, disk.freeBytes);
        checkFreeSpace(1_350);
        assertEquals(List.of(DiskSpace.LOW, DiskSpace.ENOUGH), told);
        assertEquals(1_250, disk.freeBytes);
    }

    @Test
    void keepsSpaceForTheNextCheckpoint() {
        watch.checkFreeSpace();
        disk.checkpointBytes = 5_000;
        checkFreeSpace(5_999);
        assertEquals(List.of(DiskSpace.LOW), told);
        checkFreeSpace(7_500);
        disk.unfinishedBytes = 4_000;
        checkFreeSpace(2_000);
        assertEquals(List.of(DiskSpace.LOW, DiskSpace.ENOUGH), told);
    }

    @Test
    void reportsNoSpaceWhileTheJournalWaits() {
        disk.waiting = true;
        watch.checkFreeSpace();
        disk.waiting = false;
        watch.checkFreeSpace();
        assertEquals(List.of(DiskSpace.NONE, DiskSpace.ENOUGH), told);
    }

    /** Even if the file system reports enough free space. */
    @Test
    void reportsLowSpaceIfTheReserveCannotBeCreated() {
        disk.fitsReserve = false;
        watch.checkFreeSpace();
        assertEquals(List.of(DiskSpace.LOW), told);
        disk.fitsReserve = true;
        watch.checkFreeSpace();
        assertEquals(1, disk.tries, "attempts are rare, because each may write the whole file");
        for (int i = 0; i < 100 && !disk.reserve; i++) {
            watch.checkFreeSpace();
        }
        assertEquals(List.of(DiskSpace.LOW, DiskSpace.ENOUGH), told);
    }

    @Test
    void keepsItsLastReportIfTheFreeSpaceCannotBeRead() {
        disk.broken = true;
        watch.checkFreeSpace();
        assertEquals(List.of(), told);
    }
}
