package io.lockservice.client.sim;

/** The recipes of the session API, and then those of {@code LockService}. */
enum Recipe {
    LOCK,
    READ_WRITE_LOCK,
    THREAD_LOCK,
    TRANSACTION,
    HANDLE,
    SEMAPHORE,
    BARRIER,
    DOUBLE_BARRIER,
    GROUP,
    COUNTER,
    REGISTRATION,
    SHEDLOCK,
    WATCH,
    SERVICE_LOCK,
    SERVICE_LOCK_ALL,
    SERVICE_PERMIT,
    SERVICE_ELECTION,
    SERVICE_SHARDS,
    SERVICE_JOB,
    SERVICE_ADVERTISED_LEADER,
    SERVICE_LEADER_WATCH;

    Rounds rounds(World world) {
        return switch (this) {
            case LOCK -> new LockRounds(false);
            case READ_WRITE_LOCK -> new LockRounds(true);
            case THREAD_LOCK -> new ThreadLockRounds();
            case TRANSACTION -> new TransactionRounds();
            case HANDLE -> new HandleRounds();
            case SEMAPHORE -> new SemaphoreRounds();
            case BARRIER -> new BarrierRounds(world);
            case DOUBLE_BARRIER -> new DoubleBarrierRounds(world);
            case GROUP -> new GroupRounds(world);
            case COUNTER -> new CounterRounds(world);
            case REGISTRATION -> new RegistrationRounds(world);
            case SHEDLOCK -> new ShedLockRounds();
            case WATCH -> new WatchRounds(world);
            case SERVICE_LOCK -> ServiceLockRounds::lock;
            case SERVICE_LOCK_ALL -> ServiceLockRounds::lockAll;
            case SERVICE_PERMIT -> ServiceLockRounds::permit;
            case SERVICE_ELECTION -> new ServiceElectionRounds(world);
            case SERVICE_JOB -> new ServiceJobRounds(world);
            case SERVICE_ADVERTISED_LEADER -> new AdvertisedLeaderRounds(world);
            case SERVICE_SHARDS -> new ServiceShardRounds(world);
            case SERVICE_LEADER_WATCH -> new LeaderWatchRounds(world);
        };
    }
}
