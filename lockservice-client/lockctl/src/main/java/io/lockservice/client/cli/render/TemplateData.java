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
 * @param all the instances of all services, in the order of their names; empty unless the template lists them
 * @param directories the text of the files below each directory, in the order of their paths
 * @param addresses the IP addresses of a host, if they are known
 */
record TemplateData(
        Map<String, List<ServiceInstance>> services,
        Map<String, String> files,
        Map<String, List<ServiceInstance>> all,
        Map<String, Map<String, String>> directories,
        Function<String, List<InetAddress>> addresses) {}
