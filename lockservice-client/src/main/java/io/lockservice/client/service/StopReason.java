package io.lockservice.client.service;

/** Why the client asks a callback or a block to stop. */
enum StopReason {
    SHUTDOWN("the application is shutting down"),
    CANDIDACY_ENDED("the candidacy has ended"),
    STEP_DOWN("the leader has stepped down");

    final String text;

    StopReason(String text) {
        this.text = text;
    }
}
