package io.lockservice.programs;

import java.util.List;
import java.util.Scanner;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.rpc.RpcException;
import org.apache.dubbo.rpc.cluster.ClusterInvoker;

/** A provider or a consumer of Dubbo. The arguments are the URL of the registry and, for a provider, its port. */
public final class DubboNode {
    private DubboNode() {}

    /** The service. */
    public interface Greeter {
        String greet(String name);
    }

    public static void main(String[] arguments) {
        DubboBootstrap dubbo = DubboBootstrap.getInstance().registry(new RegistryConfig(arguments[0]));
        if (arguments.length > 1) {
            provide(dubbo, Integer.parseInt(arguments[1]));
        } else {
            consume(dubbo);
        }
    }

    private static void provide(DubboBootstrap dubbo, int port) {
        ServiceConfig<Greeter> service = new ServiceConfig<>();
        service.setInterface(Greeter.class);
        service.setRef(new Provider(port));
        dubbo.application("provider")
                .protocol(new ProtocolConfig("dubbo", port))
                .service(service)
                .start();
        System.out.println("started");
        dubbo.await();
    }

    /** For each line of its input, calls the service and prints the ports of the providers that it knows. */
    @SuppressWarnings("deprecation") // Dubbo keeps getInvoker for tests.
    private static void consume(DubboBootstrap dubbo) {
        ReferenceConfig<Greeter> reference = new ReferenceConfig<>();
        reference.setInterface(Greeter.class);
        dubbo.application("consumer").reference(reference).start();
        Greeter greeter = reference.get();
        System.out.println("started");
        for (Scanner input = new Scanner(System.in, "UTF-8"); input.hasNextLine(); ) {
            String name = input.nextLine();
            // With those that it cannot reach: only the registry removes a provider from this list.
            List<Integer> known = ((ClusterInvoker<?>) reference.getInvoker())
                    .getDirectory().getAllInvokers().stream()
                            .map(provider -> provider.getUrl().getPort())
                            .sorted()
                            .toList();
            System.out.println("knows " + known + ": " + call(greeter, name));
        }
    }

    private static String call(Greeter greeter, String name) {
        try {
            return greeter.greet(name);
        } catch (RpcException failed) {
            return "no answer";
        }
    }

    /** Answers with its port. */
    public record Provider(int port) implements Greeter {
        @Override
        public String greet(String name) {
            return port + " greets " + name;
        }
    }
}
