package io.lockservice.client.moments;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The bad moments that last, and whom they hit now. */
final class Weather {
    private final Dice dice;
    private final Story story;
    private final List<Spell> spells = new ArrayList<>();

    /** {@code percent} of the calls of {@code victims} meet the moment. */
    record Spell(Moment moment, List<String> victims, int percent) {}

    Weather(Dice dice, Story story) {
        this.dice = dice;
        this.story = story;
    }

    void begin(Spell spell) {
        spells.add(spell);
    }

    void end(Spell spell) {
        spells.remove(spell);
    }

    /** The moment that hits this call of {@code who}, of those that {@code fit}; null if none does. */
    @Nullable
    Moment hit(String who, Predicate<Moment> fit) {
        for (Spell spell : spells) {
            if (spell.victims().contains(who) && fit.test(spell.moment()) && dice.percent(spell.percent())) {
                story.mark(spell.moment().toString());
                return spell.moment();
            }
        }
        return null;
    }
}
