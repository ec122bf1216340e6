package io.lockservice.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.client.Operation;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.testkit.LockServiceCell;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;

/** What a running application does with changes. */
class SettingsRefreshTest extends SettingsFixture {
    @ConfigurationProperties("shop")
    public static class Shop implements Validator {
        private volatile int size = 1;
        private volatile List<String> hosts = List.of();

        public int getSize() {
            return size;
        }

        public void setSize(int size) {
            this.size = size;
        }

        public List<String> getHosts() {
            return hosts;
        }

        public void setHosts(List<String> hosts) {
            this.hosts = hosts;
        }

        @Override
        public boolean supports(Class<?> type) {
            return type == Shop.class;
        }

        @Override
        public void validate(Object target, Errors errors) {
            if (((Shop) target).size < 0) {
                errors.rejectValue("size", "negative", "must not be negative");
            }
        }
    }

    @ConfigurationProperties("fixed")
    record Fixed(int port) {}

    static class Door {
        private final int width;

        Door(int width) {
            if (width == 13) {
                throw new IllegalArgumentException("no door is 13 wide");
            }
            this.width = width;
        }

        int width() {
            return width;
        }
    }

    @Import(Starter.class)
    @EnableConfigurationProperties({Shop.class, Fixed.class})
    static class Application {
        @Bean
        @RefreshScope
        Door door(@Value("${door.width:1}") int width) {
            return new Door(width);
        }
    }

    /** A running application. */
    private final class Running {
        final ConfigurableApplicationContext context = start(
                Application.class, "lockservice.client.attempt-timeout=1s", "lockservice.client.operation-timeout=3s");
        final Shop shop = context.getBean(Shop.class);
        final Door door = context.getBean(Door.class);
        final List<Set<String>> changes = new CopyOnWriteArrayList<>();

        Running() {
            onChange(changes::add);
        }

        void onChange(Consumer<Set<String>> listener) {
            context.addApplicationListener(event -> {
                if (event instanceof EnvironmentChangeEvent change) {
                    listener.accept(change.getKeys());
                }
            });
        }

        void awaitValues(int size, int width) {
            until(() -> shop.getSize() == size && door.width() == width);
        }
    }

    private void set(int size, int width) {
        write("shop.yml", "shop.size: " + size + "\ndoor.width: " + width);
    }

    @Test
    void filesAndTheirDirectoryComeAndGo() {
        Running running = new Running();
        write("application.yml", "shop.size: 2\ndoor.width: 2\nshop.hosts: [a, b]");
        running.awaitValues(2, 2);
        write("shop.properties", "shop.hosts[0]=a");
        until(() -> running.shop.getHosts().equals(List.of("a")));
        set(3, 3);
        running.awaitValues(3, 3);
        delete("shop.yml");
        running.awaitValues(2, 2);
        delete("");
        until(() -> running.door.width() == 1);
        assertNull(running.context.getEnvironment().getProperty("shop.size"));
        set(4, 4);
        running.awaitValues(4, 4);
    }

    @Test
    void aTransactionArrivesWhole() {
        write("application.yml", "shop.size: 0");
        write("shop-default.yml", "door.width: 0");
        Running running = new Running();
        List<String> seen = new CopyOnWriteArrayList<>();
        running.onChange(
                keys -> seen.add(running.context.getEnvironment().resolvePlaceholders("${shop.size}=${door.width}")));
        for (int i = 1; i <= 40; i++) {
            JsonArray writes = JsonArray.of(
                    writing("application.yml", "shop.size: " + i), writing("shop-default.yml", "door.width: " + i));
            LockServiceCell.await(
                    writer.execute(Operation.post(Paths.TRANSACTIONS).json(JsonObject.of("then", writes))));
        }
        until(() -> seen.contains("40=40"));
        assertThat(seen).allMatch(pair -> pair.matches("(\\d+)=\\1"));
    }

    private JsonObject writing(String file, String text) {
        return JsonObject.of("op", "write", "name", directory + "/" + file, "content", text);
    }

    @Test
    void onlyANewValueRefreshes(CapturedOutput output) {
        set(2, 2);
        Running running = new Running();
        write("other.yml", "shop.size: 9");
        write("application.yml", "# overridden\nshop.size: 9");
        until(() -> output.getAll().contains("leaves the application's settings as they are"));
        set(2, 3);
        running.awaitValues(2, 3);
        assertEquals(List.of(Set.of("door.width")), running.changes);
    }

    @Test
    void aBadFileTouchesNoBean(CapturedOutput output) {
        set(2, 2);
        Running running = new Running();
        List<List<String>> filesAndMessages = List.of(
                List.of("shop.size: 3\n\tdoor.width: 3", "shop.yml, line 2, column 1"),
                List.of("door.width: 3\nshop.size: many", "shop.yml - 2:12"),
                List.of("door.width: 3\nshop.size: -1", "must not be negative"),
                List.of("door.width: wide\nshop.size: 3", "Door cannot use ${door.width:1}"),
                List.of("door.width: ${nothing}\nshop.size: 3", "placeholder 'nothing'"),
                List.of("door.width: 3\nfixed.port: http", "'fixed.port'"));
        for (List<String> each : filesAndMessages) {
            write("shop.yml", each.get(0));
            until(() -> output.getAll().contains(each.get(1)));
            assertEquals("2,2", running.context.getEnvironment().resolvePlaceholders("${shop.size},${door.width}"));
            assertEquals(List.of(2, 2), List.of(running.shop.getSize(), running.door.width()));
        }
        assertEquals(List.of(), running.changes);
        set(3, 3);
        running.awaitValues(3, 3);
    }

    @Test
    void aChangeIsUndoneIfABeanCannotBeCreated(CapturedOutput output) {
        set(2, 2);
        Running running = new Running();
        set(3, 13);
        until(() -> output.getAll().contains("no door is 13 wide"));
        assertEquals(List.of(2, 2), List.of(running.shop.getSize(), running.door.width()));
    }

    @Test
    void aChangeIsUndoneIfALazyBeanThatIsInUseCannotBeCreated(CapturedOutput output) {
        set(2, 2);
        Door door =
                start(Application.class, "spring.main.lazy-initialization=true").getBean(Door.class);
        assertEquals(2, door.width());
        set(3, 13);
        until(() -> output.getAll().contains("no door is 13 wide"));
        assertEquals(2, door.width());
    }

    @Test
    void changesGoOnWhateverAListenerDoes(CapturedOutput output) {
        Running running = new Running();
        running.onChange(keys -> {
            Thread.currentThread().interrupt();
            throw new AssertionError("a mistake");
        });
        set(2, 2);
        until(() -> output.getAll().contains("gives new values"));
        set(3, 3);
        running.awaitValues(3, 3);
    }

    @Test
    void aFailureThatTheChangeDidNotCauseDoesNotStopIt(CapturedOutput output) {
        Running running = new Running();
        running.onChange(keys -> {
            throw new IllegalStateException("the database is down");
        });
        set(2, 2);
        until(() -> output.getAll().contains("gives new values"));
        assertEquals(2, running.door.width());
        assertThat(output).contains("both the old and the new settings", "the database is down");
    }

    @Test
    void theLogSaysThatARecordNeedsARestart(CapturedOutput output) {
        new Running();
        write("shop.yml", "fixed.port: 2");
        until(() -> output.getAll().contains("Fixed gets its values through its constructor"));
    }

    @Test
    void writersDoNotWaitForASlowApplication() {
        Running running = new Running();
        CountDownLatch over = new CountDownLatch(1);
        running.onChange(keys -> Instances.until(over));
        try {
            set(2, 2);
            until(() -> running.changes.size() == 1);
            for (int i = 3; i <= 9; i++) {
                set(i, i);
            }
        } finally {
            over.countDown();
        }
        running.awaitValues(9, 9);
        assertEquals(2, running.changes.size());
    }

    @Test
    void theRefreshOfActuatorNeedsNoCellAndLosesNothing() {
        set(2, 2);
        Running running = new Running();
        network.partition();
        assertEquals(Set.of(), running.context.getBean(ContextRefresher.class).refresh());
        assertEquals(List.of(2, 2), List.of(running.shop.getSize(), running.door.width()));
        network.heal();
        write("shop.properties", "shop.size=3");
        running.awaitValues(3, 2);
    }

    /** Spring stops and starts the cached contexts of tests. */
    @Test
    void aRestartedContextCatchesUp() {
        Running running = new Running();
        running.context.stop();
        set(2, 2);
        running.context.start();
        running.awaitValues(2, 2);
    }

    @Test
    @Tag("long")
    void theValuesStayWhileTheCellIsAway(CapturedOutput output) {
        set(2, 2);
        Running running = new Running();
        set(3, 3);
        running.awaitValues(3, 3);
        network.partition();
        set(4, 4);
        until(() -> output.getAll().contains("keeps its settings, because watching them failed"));
        assertEquals(List.of(3, 3), List.of(running.shop.getSize(), running.door.width()));
        network.heal();
        running.awaitValues(4, 4);
        cell.killLeader();
        cell.repair();
        set(5, 5);
        running.awaitValues(5, 5);
    }
}
