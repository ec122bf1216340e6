package io.lockservice.client.shard;

/** The names of the nodes below the directory of a {@link ShardOwnership}. */
record Layout(String directory) {
    /** All members watch this directory. The locks are outside, so that a hand-over wakes only the next owner. */
    String group() {
        return directory + "/group";
    }

    String members() {
        return group() + "/members";
    }

    String plan() {
        return group() + "/plan";
    }

    String lock(int shard) {
        return directory + "/shards/" + shard;
    }
}
