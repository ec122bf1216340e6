package io.lockservice.spring.boot;

import io.lockservice.LockService;
import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.calls.CellApi;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.service.LockServices;
import io.lockservice.spi.Setting;
import io.lockservice.spring.boot.check.PropertyCheck;
import io.lockservice.spring.boot.election.LeaderBeans;
import io.lockservice.spring.boot.shutdown.DaemonCloser;
import io.lockservice.spring.boot.shutdown.RunningTasks;
import io.lockservice.spring.boot.shutdown.ShutdownOrder;
import io.lockservice.spring.boot.shutdown.UnpooledTasks;
import io.lockservice.spring.boot.testing.TestCellConnector;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.core.env.Environment;

/** The client, and what needs no other library. Nothing here calls the cell before it is used. */
@AutoConfiguration
@ConditionalUnlessOff("lockservice.enabled")
@EnableConfigurationProperties(LockServiceProperties.class)
class LockServiceAutoConfiguration {
    @Bean
    static ConfigurationPropertiesBindHandlerAdvisor lockServiceBlankAsUnset(Environment environment) {
        return parent -> new BlankAsUnsetHandler(parent, environment);
    }

    @Bean
    static UnpooledTasks lockServiceUnpooledTasks() {
        return new UnpooledTasks();
    }

    @Bean
    RunningTasks lockServiceRunningTasks(
            ConfigurableListableBeanFactory beans, UnpooledTasks threads, Environment environment) {
        return new RunningTasks(beans, threads, environment);
    }

    @Bean
    DaemonCloser lockServiceDaemonCloser() {
        return new DaemonCloser();
    }

    @Bean(ShutdownOrder.NAME)
    ShutdownOrder lockServiceShutdownOrder(ConfigurableApplicationContext context, RunningTasks tasks) {
        return new ShutdownOrder(context, tasks);
    }

    @Bean
    ApplicationIdentity lockServiceIdentity(Environment environment, LockServiceProperties properties) {
        return ApplicationIdentity.of(environment, properties);
    }

    /**
     * Connects to the cell of the properties, or to that of a test.
     *
     * @param customizers a list, so that Spring knows that the client needs them until it is closed
     */
    @Bean(CellConnection.NAME)
    @ConditionalOnMissingBean(LockServiceClient.class)
    CellConnection lockServiceConnection(
            ConfigurableListableBeanFactory beans,
            Environment environment,
            LockServiceProperties properties,
            List<ClientOptionsCustomizer> customizers,
            Optional<TestCellConnector> test) {
        UnaryOperator<ClientOptions> configure = options -> {
            ClientOptionsMapper.calls(options, properties.client());
            customizers.forEach(each -> each.customize(options));
            return options;
        };
        Supplier<LockServiceClient> connect = () -> test.map(cell -> cell.connect(configure))
                .orElseGet(() -> LockServiceClient.connect(
                        configure.apply(ClientOptionsMapper.access(properties, environment))));
        return new CellConnection(beans, connect, test.isEmpty());
    }

    @Bean(destroyMethod = "")
    @ConditionalOnMissingBean
    LockServiceClient lockServiceClient(CellConnection connection) {
        return connection.choose();
    }

    @Bean
    @ConditionalOnMissingBean
    SessionOptions lockServiceSessionOptions(
            LockServiceProperties properties,
            ApplicationIdentity identity,
            ConfigurableListableBeanFactory beans,
            Environment environment) {
        LockServiceProperties.Session session = properties.session();
        boolean hasLease = BlankAsUnsetHandler.value(environment, "lockservice.session.lease") != null;
        Optional<OwnService> own = hasLease ? Optional.empty() : OwnService.find(beans);
        return SessionOptions.describedBy(identity.clientName())
                .withLeaseMs(own.map(service -> service.parts().sessions().leaseMs())
                        .orElse(session.lease().toMillis()))
                .withGraceMs(session.grace().toMillis())
                .withMetadata(session.metadata());
    }

    @Bean(OwnService.OF_STARTER)
    @ConditionalOnMissingBean
    LockService lockServiceEntryPoint(
            LockServiceClient client, SessionOptions options, LockServiceProperties properties) {
        try {
            return LockServices.over(
                    client,
                    options,
                    Objects.toString(properties.baseDirectory(), "").strip(),
                    properties.startInBackground());
        } catch (IllegalArgumentException unusable) {
            throw new InvalidConfigurationPropertyValueException(
                    Setting.BASE_DIRECTORY.property(), properties.baseDirectory(), unusable.getMessage());
        }
    }

    @Bean
    LeaderBeans lockServiceLeaderBeans(
            ConfigurableApplicationContext context,
            ApplicationIdentity identity,
            RunningTasks tasks,
            ObjectProvider<OwnInstance> instance) {
        return new LeaderBeans(
                context,
                identity::locks,
                tag -> instance.stream().findFirst().map(own -> own.advertise(tag)),
                tasks.timeout());
    }

    @Bean
    RenewingSession lockServiceRenewingSession(LockServiceClient client, SessionOptions options) {
        return new RenewingSession(client, options);
    }

    /**
     * A new session for each place that injects one, which may close it without taking anybody else's locks. The client closes
     * the others.
     */
    @Bean(destroyMethod = "")
    @Scope(ConfigurableBeanFactory.SCOPE_PROTOTYPE)
    @ConditionalOnMissingBean
    Session lockServiceSession(LockServiceClient client, SessionOptions options) {
        return client.openSession(options).await();
    }

    @Bean
    static RefreshedSessions lockServiceRefreshedSessions(ConfigurableListableBeanFactory beans) {
        return new RefreshedSessions(beans);
    }

    @Bean
    @ConditionalOnMissingBean
    NameRegistry lockServiceNameRegistry(
            LockServiceClient client, SessionOptions options, LockServiceProperties properties) {
        return NameRegistry.of(client, options, properties.discovery().maxServices());
    }

    @Bean
    PropertyCheck lockServicePropertyCheck(ConfigurableApplicationContext context, LockServiceProperties properties) {
        return new PropertyCheck(
                context, LockServiceProperties.class, properties.leader().all());
    }

    /** Not with Spring Boot's condition, which would take {@code yes} and {@code on} for false. */
    @Bean
    SmartInitializingSingleton lockServiceAnswers(
            ObjectProvider<LockServiceClient> client, LockServiceProperties properties) {
        return () -> {
            if (properties.failFast()) {
                client.getObject().call(CellApi.getCell()).future().await();
            }
        };
    }
}
