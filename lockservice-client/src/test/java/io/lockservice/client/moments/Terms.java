package io.lockservice.client.moments;

import io.lockservice.client.election.Leadership;

/** The calls that tell one candidate to start and to stop. They take turns. */
final class Terms {
    private final Program program;
    private final String what;
    private boolean isLeading;

    Terms(Program program, String what) {
        this.program = program;
        this.what = what;
    }

    void begin(Leadership leadership) {
        program.world.story.expect(!isLeading, () -> program.name + " was elected twice for " + what);
        isLeading = true;
        program.world.beliefs.lock(program.name, leadership.name(), leadership.token(), leadership::isLeader);
    }

    void end() {
        program.world.story.expect(isLeading, () -> program.name + " was told to stop " + what + ", but does not lead");
        isLeading = false;
    }

    boolean isLeading() {
        return isLeading;
    }

    void expectStopped() {
        program.world.story.expect(
                !isLeading, () -> program.name + " has closed " + what + ", but was not told to stop");
    }
}
