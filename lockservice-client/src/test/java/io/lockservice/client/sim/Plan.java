package io.lockservice.client.moments;

import java.util.List;
import java.util.stream.LongStream;

/** What a run is sure to bring together. It draws more from its seed. */
record Plan(long seed, Recipe recipe, List<Moment> moments) {
    private static final int MOMENTS_PER_SEED = 4;
    private static final int RECIPES = Recipe.values().length;

    /** So many consecutive seeds have every recipe twice, and every moment. */
    static final int SEEDS_OF_A_SAMPLE = 2 * RECIPES;

    /** So many consecutive seeds bring every recipe together with every moment. */
    static final int SEEDS_FOR_ALL_PAIRS = RECIPES * ((Moment.ALL.size() + MOMENTS_PER_SEED - 1) / MOMENTS_PER_SEED);

    /** Seeds take the recipes and the moments in turn. */
    static Plan of(long seed) {
        Recipe recipe = List.of(Recipe.values()).get(Math.floorMod(seed, RECIPES));
        return of(seed, recipe, seed / RECIPES + seed % RECIPES);
    }

    /** With the moments of one turn. Such a plan stays the same when a recipe is added. */
    static Plan of(long seed, Recipe recipe, long turn) {
        long first = turn * MOMENTS_PER_SEED;
        List<Moment> moments = LongStream.range(first, first + MOMENTS_PER_SEED)
                .mapToObj(index -> Moment.ALL.get(Math.floorMod(index, Moment.ALL.size())))
                .toList();
        return new Plan(seed, recipe, moments);
    }
}
