package io.lockservice.client.moments;

import java.util.List;
import java.util.stream.LongStream;

/** What a seed is sure to bring together. Its run draws more. */
final class Plan {
    private static final int MOMENTS_PER_SEED = 4;
    private static final int RECIPES = Recipe.values().length;

    /** So many consecutive seeds have every recipe twice, and every moment. */
    static final int SEEDS_OF_A_SAMPLE = 2 * RECIPES;

    /** So many consecutive seeds bring every recipe together with every moment. */
    static final int SEEDS_FOR_ALL_PAIRS = RECIPES * ((Moment.ALL.size() + MOMENTS_PER_SEED - 1) / MOMENTS_PER_SEED);

    private Plan() {}

    static Recipe recipe(long seed) {
        return Recipe.values()[Math.floorMod(seed, RECIPES)];
    }

    static List<Moment> moments(long seed) {
        long first = (seed / RECIPES + seed % RECIPES) * MOMENTS_PER_SEED;
        return LongStream.range(first, first + MOMENTS_PER_SEED)
                .mapToObj(index -> Moment.ALL.get(Math.floorMod(index, Moment.ALL.size())))
                .toList();
    }
}
