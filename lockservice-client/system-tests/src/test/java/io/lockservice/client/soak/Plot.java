package io.lockservice.client.soak;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Draws the curves of a run as SVG, with a panel for each resource. */
final class Plot {
    private static final List<String> COLORS =
            List.of("#000000", "#0072b2", "#56b4e9", "#009e73", "#d55e00", "#cc79a7", "#e69f00", "#7b4fc9", "#888888");
    private static final int WIDTH = 380;
    private static final int HEIGHT = 140;
    private static final int TICKS = 4;

    private final StringBuilder svg = new StringBuilder();
    private final List<String> owners;
    private final double seconds;

    private Plot(List<Curve> curves) {
        owners = curves.stream().map(Curve::owner).distinct().toList();
        seconds = Math.max(1, curves.get(0).seconds());
    }

    static String of(List<Curve> curves) {
        Plot plot = new Plot(curves);
        plot.svg.append(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 900 660' font-family='sans-serif' font-size='12'>\n");
        plot.svg.append(
                "<title>The resources of a soak run over time</title>\n<rect width='900' height='660' fill='white'/>\n");
        plot.legend();
        int place = 0;
        for (Resource resource : Resource.values()) {
            plot.svg.append(
                    "<g transform='translate(" + (45 + place % 2 * 445) + " " + (75 + place / 2 * 205) + ")'>\n");
            plot.panel(
                    resource,
                    curves.stream().filter(each -> each.resource() == resource).toList());
            plot.svg.append("</g>\n");
            place++;
        }
        return plot.svg + "</svg>\n";
    }

    private void legend() {
        for (String owner : owners) {
            int x = 45 + 94 * owners.indexOf(owner);
            line(x + ",20 " + (x + 18) + ",20", color(owner));
            text(x + 23, 24, "start", owner);
        }
    }

    private void panel(Resource resource, List<Curve> curves) {
        double unit = resource.isBytes ? 1 << 20 : 1;
        long most = curves.stream()
                .flatMap(each -> each.samples().stream())
                .mapToLong(Curve.Sample::value)
                .max()
                .orElse(0);
        long step = roundAbove(most / unit / TICKS);
        text(0, -12, "start", resource.label + (resource.isBytes ? ", MiB" : ""));
        for (int tick = 0; tick <= TICKS; tick++) {
            int y = HEIGHT - HEIGHT * tick / TICKS;
            line("0," + y + " " + WIDTH + "," + y, "#e8e8e8");
            text(-6, y + 4, "end", Long.toString(step * tick));
            String minutes = String.format(Locale.ROOT, "%.1f min", seconds / 60 * tick / TICKS);
            text(WIDTH * tick / TICKS, HEIGHT + 17, "middle", minutes.replace(".0", ""));
        }
        for (Curve curve : curves) {
            String points = curve.samples().stream()
                    .map(each -> String.format(
                            Locale.ROOT,
                            "%.1f,%.1f",
                            each.second() / seconds * WIDTH,
                            HEIGHT * (1 - each.value() / unit / step / TICKS)))
                    .collect(Collectors.joining(" "));
            line(points, color(curve.owner()));
        }
    }

    /** The next whole number with one significant digit. */
    private static long roundAbove(double value) {
        return value < 10 ? (long) value + 1 : 10 * roundAbove(value / 10);
    }

    private String color(String owner) {
        return COLORS.get(owners.indexOf(owner) % COLORS.size());
    }

    private void line(String points, String color) {
        svg.append("<polyline fill='none' stroke-width='1.3' stroke='" + color + "' points='" + points + "'/>\n");
    }

    private void text(int x, int y, String anchor, String text) {
        svg.append("<text x='" + x + "' y='" + y + "' text-anchor='" + anchor + "'>" + text + "</text>\n");
    }
}
