package io.lockservice.client.cli.render;

import io.lockservice.client.registry.ServiceInstance;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * All that a template needs from the cell.
 *
 * @param services the instances that are up, by service
 * @param files the text of the files that exist, by the names in the template
 * @param addresses the IP addresses of a host, if they are known
 */
record TemplateData(
        Map<String, List<ServiceInstance>> services,
        Map<String, String> files,
        Function<String, List<InetAddress>> addresses) {}
