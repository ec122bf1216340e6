package io.lockservice.server.driver;

import io.lockservice.checkpoint.Checkpoint;
import io.lockservice.checkpoint.KeptCheckpoints;
import io.lockservice.log.CheckpointName;
import io.lockservice.log.Chunk;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A disk that never answers, and shows what a test sets. */
final class ScriptedCheckpoints implements CheckpointStorage {
    @Nullable
    Stored newest;

    @Nullable
    Writing writing;

    @Override
    public @Nullable Stored newest() {
        return newest;
    }

    @Override
    public @Nullable Writing writing() {
        return writing;
    }

    @Override
    public void take(
            Checkpoint checkpoint, KeptCheckpoints kept, Consumer<Stored> taken, BiConsumer<Long, String> refused) {}

    @Override
    public void hurry(int percent) {}

    @Override
    public void read(CheckpointName name, long offset, int maxBytes, Consumer<Chunk> answer) {}

    @Override
    public void resume(CheckpointName name, Incoming told) {}

    @Override
    public void store(Chunk chunk, Incoming told) {}

    @Override
    public void install(CheckpointName name, Incoming told) {}
}
