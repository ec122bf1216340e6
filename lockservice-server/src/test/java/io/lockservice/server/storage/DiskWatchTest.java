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

    private void look(long freeBytes) {
        disk.freeBytes = freeBytes;
        watch.look();
    }

    @Test
    void aMissingReserveCostsThePastOnlyIfItCannotBeMade() {
        disk.fitsReserve = false;
        watch.look();
        assertEquals(8_900, disk.spareForPast);

        watch.look();
        assertTrue(disk.spareForPast < 0);
    }

    @Test
    void createsTheReserveAndReportsNothingIfThereIsEnoughSpace() {
        watch.look();
        assertEquals(9_900, disk.freeBytes);
        watch.look();
        assertEquals(9_900, disk.freeBytes);
        assertEquals(List.of(), told);
    }

    @Test
    void hasNoSpareRoomIfAnEarlyCheckpointCouldMakeTheDiskNearlyFull() {
        disk.checkpointBytes = 2_000;
        watch.look();
        look(7_000);
        assertEquals(List.of(), spare);
        look(6_999);
        look(3_000);
        assertEquals(List.of(false), spare);
        look(7_000);
        assertEquals(List.of(false, true), spare);
        assertEquals(List.of(), told);
    }

    @Test
    void reportsLowSpaceUntilThereIsClearlyEnough() {
        watch.look();
        look(1_000);
        assertEquals(List.of(), told);
        look(999);
        look(1_249);
        assertEquals(List.of(DiskSpace.LOW), told);
        look(1_250);
        assertEquals(List.of(DiskSpace.LOW, DiskSpace.ENOUGH), told);
    }

    @Test
    void createsTheReserveOnlyIfEnoughSpaceRemains() {
        look(1_099);
        assertEquals(List.of(DiskSpace.LOW), told);
        assertEquals(1_099, disk.freeBytes);
        look(1_350);
        assertEquals(List.of(DiskSpace.LOW, DiskSpace.ENOUGH), told);
        assertEquals(1_250, disk.freeBytes);
    }

    @Test
    void keepsSpaceForTheNextCheckpoint() {
        watch.look();
        disk.checkpointBytes = 5_000;
        look(5_999);
        assertEquals(List.of(DiskSpace.LOW), told);
        look(7_500);
        disk.unfinishedBytes = 4_000;
        look(2_000);
        assertEquals(List.of(DiskSpace.LOW, DiskSpace.ENOUGH), told);
    }

    @Test
    void reportsNoSpaceWhileTheJournalWaits() {
        disk.waiting = true;
        watch.look();
        disk.waiting = false;
        watch.look();
        assertEquals(List.of(DiskSpace.NONE, DiskSpace.ENOUGH), told);
    }

    /** Even if the file system reports enough free space. */
    @Test
    void reportsLowSpaceIfTheReserveCannotBeCreated() {
        disk.fitsReserve = false;
        watch.look();
        assertEquals(List.of(DiskSpace.LOW), told);
        disk.fitsReserve = true;
        watch.look();
        assertEquals(1, disk.tries, "attempts are rare, because each may write the whole file");
        for (int i = 0; i < 100 && !disk.reserve; i++) {
            watch.look();
        }
        assertEquals(List.of(DiskSpace.LOW, DiskSpace.ENOUGH), told);
    }

    @Test
    void keepsItsLastReportIfTheFreeSpaceCannotBeRead() {
        disk.broken = true;
        watch.look();
        assertEquals(List.of(), told);
    }
}
