package io.lockservice.client.sim;

import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The programs of a run. Each uses its recipes in a few strands at once, round after round, until the calm begins. */
final class Programs {
    private final World world;
    private final Map<Recipe, Rounds> recipes;
    private final Map<String, Program> current = new LinkedHashMap<>();
    private final List<Program> all = new ArrayList<>();

    Programs(World world, Map<Recipe, Rounds> recipes) {
        this.world = world;
        this.recipes = recipes;
    }

    void start(String name) {
        Program program = new Program(world, name, all.size());
        all.add(program);
        current.put(name, program);
        beginOnceAccepted(program);
    }

    Program named(String name) {
        return Objects.requireNonNull(current.get(name));
    }

    List<Program> all() {
        return all;
    }

    /** The next process of this name may start while the last one is still closing. */
    void restart(Program program) {
        if (!program.isClosed()) {
            program.closeClient();
            world.after(world.random.timeMs(5_000), () -> {
                if (!world.isCalm()) {
                    start(program.name);
                }
            });
        }
    }

    /** For a client that the cell has never accepted, a 401 is final. */
    private void beginOnceAccepted(Program program) {
        program.session()
                .onSuccess(session -> recipes.forEach((recipe, rounds) -> {
                    for (int strand = world.random.between(1, rounds.maxStrands()); strand > 0; strand--) {
                        next(program, recipe, rounds, program.name + "-" + strand);
                    }
                }))
                .onFailure(failure -> later(program, () -> beginOnceAccepted(program)));
    }

    private void next(Program program, Recipe recipe, Rounds rounds, String strand) {
        later(
                program,
                () -> program.watch(
                                "a round of " + recipe + " in " + strand,
                                Future.succeededFuture()
                                        .compose(ignored ->
                                                rounds.round(program, strand).mapEmpty()))
                        .onSuccess(ignored -> world.trace.mark(recipe.name()))
                        .onComplete(ignored -> next(program, recipe, rounds, strand)));
    }

    private void later(Program program, Runnable action) {
        program.machine.after(1 + world.random.timeMs(5_000), () -> {
            if (!world.isCalm() && !program.isClosed()) {
                action.run();
            }
        });
    }
}
