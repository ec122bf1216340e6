package io.lockservice.client.moments;

/** The recipes of the client. */
enum Recipe {
    LOCK,
    READ_WRITE_LOCK,
    THREAD_LOCK,
    TRANSACTION,
    HANDLE,
    SEMAPHORE,
    ELECTION,
    LATCH,
    SHARDS,
    BARRIER,
    DOUBLE_BARRIER,
    GROUP,
    COUNTER,
    REGISTRATION,
    SHEDLOCK,
    WATCH;

    Rounds rounds(World world) {
        return switch (this) {
            case LOCK -> new LockRounds(false);
            case READ_WRITE_LOCK -> new LockRounds(true);
            case THREAD_LOCK -> new ThreadLockRounds();
            case TRANSACTION -> new TransactionRounds();
            case HANDLE -> new HandleRounds();
            case SEMAPHORE -> new SemaphoreRounds();
            case ELECTION -> new ElectionRounds(world, false);
            case LATCH -> new ElectionRounds(world, true);
            case SHARDS -> new ShardRounds(world);
            case BARRIER -> new BarrierRounds(world);
            case DOUBLE_BARRIER -> new DoubleBarrierRounds(world);
            case GROUP -> new GroupRounds(world);
            case COUNTER -> new CounterRounds(world);
            case REGISTRATION -> new RegistrationRounds(world);
            case SHEDLOCK -> new ShedLockRounds();
            case WATCH -> new WatchRounds(world);
        };
    }
}
