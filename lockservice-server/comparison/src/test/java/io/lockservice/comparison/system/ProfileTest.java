package io.lockservice.comparison.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.comparison.result.Cost;
import io.lockservice.comparison.result.Figure;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ProfileTest {
    private static final List<String> STACKS = List.of(
            "CompileBroker::compiler_thread_loop;Compile::Optimize 1",
            "io/lockservice/server/storage/journal/OpenSegment.append;__GI_fdatasync 2",
            "io/netty/channel/unix/Socket.sendAddress;__GI___send;__x64_sys_sendto_[k] 4",
            "io/lockservice/replica/Replica.step;java/util/HashMap.get 8",
            "io/lockservice/server/http/HttpApi.answer 16",
            "DCmd::parse_and_execute;Profiler::dump 32");

    @Test
    void eachSampleCountsOnceAndTheProfilerNotAtAll() {
        assertEquals(
                Map.of(Cost.COMPILERS, 1L, Cost.DISK, 2L, Cost.SOCKETS, 4L, Cost.REPLICA, 8L, Cost.SERVER, 16L),
                Profile.of(STACKS.stream(), false).samples());
        assertEquals(24, Profile.of(STACKS.stream(), true).samples().get(Cost.CLIENT));
    }

    @Test
    void sharesLeaveOutEarlierSamples() {
        Profile earlier = new Profile(Map.of(Cost.COMPILERS, 90L));
        Map<Figure, Double> shares = earlier.plus(new Profile(Map.of(Cost.COMPILERS, 1L, Cost.DISK, 3L)))
                .since(earlier)
                .shares();
        assertEquals(25, shares.get(Figure.COMPILERS_PERCENT));
        assertEquals(75, shares.get(Figure.DISK_PERCENT));
        assertEquals(Map.of(), Profile.EMPTY.shares());
    }
}
