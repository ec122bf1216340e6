package io.lockservice.client.sim;

import java.util.List;
import java.util.stream.LongStream;

/** What a run is sure to bring together. It draws more from its seed. */
record Plan(long seed, Recipe recipe, List<Fault> faults) {
    private static final int FAULTS_PER_SEED = 4;
    private static final int RECIPES = Recipe.values().length;

    /** So many consecutive seeds have every recipe twice, and every fault. */
    static final int SEEDS_OF_A_SAMPLE = 2 * RECIPES;

    /** So many consecutive seeds bring every recipe together with every fault. */
    static final int SEEDS_FOR_ALL_PAIRS = RECIPES * ((Fault.ALL.size() + FAULTS_PER_SEED - 1) / FAULTS_PER_SEED);

    /** Seeds take the recipes and the faults in turn. */
    static Plan of(long seed) {
        Recipe recipe = List.of(Recipe.values()).get(Math.floorMod(seed, RECIPES));
        return of(seed, recipe, seed / RECIPES + seed % RECIPES);
    }

    /** With the faults of one turn. Such a plan stays the same when a recipe is added. */
    static Plan of(long seed, Recipe recipe, long turn) {
        long first = turn * FAULTS_PER_SEED;
        List<Fault> faults = LongStream.range(first, first + FAULTS_PER_SEED)
                .mapToObj(index -> Fault.ALL.get(Math.floorMod(index, Fault.ALL.size())))
                .toList();
        return new Plan(seed, recipe, faults);
    }
}
