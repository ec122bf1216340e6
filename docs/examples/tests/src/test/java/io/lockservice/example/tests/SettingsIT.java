package io.lockservice.example.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.process.RunningProgram;
import java.util.List;
import org.junit.jupiter.api.Test;

class SettingsIT extends ExampleFixture {
    @Test
    void aChangeReachesEveryInstanceAndOutlastsTheCell() throws Exception {
        List<RunningProgram> instances = List.of(example("settings", "serve"), example("settings", "serve"));
        for (RunningProgram instance : instances) {
            instance.await("answered with color=blue");
        }
        cell.killLeader();
        assertEquals(0, example("settings", "set", "color=green").exitStatus());
        for (RunningProgram instance : instances) {
            instance.await("the settings are color=green");
        }
        cell.running().forEach(cell::kill);
        for (RunningProgram instance : instances) {
            instance.fromNow().await("answered with color=green");
        }
    }
}
