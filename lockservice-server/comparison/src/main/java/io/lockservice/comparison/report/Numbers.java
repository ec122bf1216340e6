package io.lockservice.comparison.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;

/** Numbers as people read them. */
public final class Numbers {
    private static final double THREE_DIGITS = 100;

    private Numbers() {}

    /** With two digits, or three from 100 on: nothing is measured more precisely. */
    public static String text(double value) {
        if (!Double.isFinite(value)) {
            return "-";
        }
        int digits = Math.abs(value) < THREE_DIGITS ? 2 : 3;
        BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(digits, RoundingMode.HALF_UP));
        int decimals = Math.max(0, rounded.stripTrailingZeros().scale());
        return String.format(Locale.ROOT, "%,." + decimals + "f", rounded);
    }
}
