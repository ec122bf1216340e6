package io.lockservice.comparison.language;

import io.lockservice.comparison.result.Language;
import io.lockservice.comparison.result.Product;
import io.lockservice.comparison.system.Certificates;
import io.lockservice.comparison.system.Endpoints;
import io.lockservice.comparison.workload.Settings;
import io.lockservice.comparison.workload.Stage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The order of the measurements and turns for the clients in other languages.
 *
 * @param sources the checkout whose clients are measured
 */
public record LanguageProgramme(
        Stage stage,
        Product product,
        Endpoints servers,
        @Nullable Certificates tls,
        Path sources) {
    /** This part has 180 figures, so its loads take only a share of the usual time. */
    private static final double LOAD_SHARE = 0.2;

    private static final double WARM_UP_SHARE = 0.03;

    /** Each language has its own turns. */
    public void run(List<Language> languages) throws Exception {
        if (tls != null) {
            servers.grantAccess();
        }
        Settings settings = stage.settings();
        List<Load> loads =
                Load.ALL.stream().filter(each -> settings.wants(each.subject())).toList();
        List<Generator> generators = new ArrayList<>();
        for (Language language : languages) {
            generators.add(Generator.start(sources, language, product, servers.urls(), tls));
        }
        stage.warmUp(() -> {
            for (Generator generator : generators) {
                for (Load load : loads) {
                    generator.run(load, settings.sizeOf(load.subject()), WARM_UP_SHARE * settings.seconds());
                }
            }
        });
        stage.repeat(() -> {
            for (Generator generator : generators) {
                stage.endTurnOfWrites();
                for (Load load : loads) {
                    stage.journal()
                            .measure(
                                    generator.language(),
                                    load.subject(),
                                    callers -> generator.measure(
                                            stage.cluster(), load, callers, LOAD_SHARE * settings.seconds()));
                }
            }
        });
        for (Generator generator : generators) {
            generator.stop();
        }
    }
}
