package io.lockservice.server.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.server.registry.ServiceInstance;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The names in the zones of {@code dns.zones}, without sockets. */
final class ZonesTest {
    private final Directory directory = new Directory();
    private final Answers answers = directory.answers(new SplittableRandom(7));

    @BeforeEach
    void register() {
        directory.add("web", "a", new ServiceInstance("10.0.0.1", 80, List.of("primary", "V1.2.3"), Map.of(), 1));
        directory.add("web", "primary", "10.0.0.2", 81, 1);
    }

    private Answers.Answer ask(String name, String type) {
        return answers.to(
                new DefaultDnsQuestion(name, DnsRecordType.valueOf(type)),
                new QuerySource("127.0.0.1", 65_000),
                Age.FRESH);
    }

    private static String data(List<DnsRecord> records) {
        return records.stream()
                .map(each -> Messages.line(each).split(" ", 4)[3])
                .sorted()
                .collect(Collectors.joining(" + "));
    }

    @ParameterizedTest
    @CsvSource({
        "Web.Service, A, 10.0.0.1 + 10.0.0.2",
        "primary.web.service, A, 10.0.0.1",
        "primary.tag.web.service, A, 10.0.0.1",
        "v1.2.3.web.service, A, 10.0.0.1",
        "primary.instance.web.service, A, 10.0.0.2",
        "_web._tcp.service, SRV, 0 1 80 a.instance.web.service.@ + 0 1 81 primary.instance.web.service.@",
        "_web._primary.service, SRV, 0 1 80 a.instance.web.service.@",
        "_web._primary, SRV, 0 1 80 a.instance.web.service.@",
        "ns-10-9-0-1, A, 10.9.0.1",
        "ns-20010db8000000000000000000000009, AAAA, 2001:db8::9"
    })
    void aNameResolvesInEachZoneAndAllNamesAboveItExist(String name, String type, String expected) {
        for (String zone : List.of("consul.", "dc1.eu.consul.", "sd.example.com.")) {
            assertEquals(
                    expected.replace("@", zone),
                    data(ask(name + "." + zone, type).answers()));
            for (String above = name + "." + zone;
                    above.endsWith(zone);
                    above = above.substring(above.indexOf('.') + 1)) {
                assertEquals(DnsResponseCode.NOERROR, ask(above, "A").code(), above);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "web.service.consul., AAAA, true, consul.",
        "web.service.consul., SOA, true, consul.",
        "service.consul., NS, true, consul.",
        "ns-10-9-0-1.consul., AAAA, true, consul.",
        "eu.consul., A, true, consul.",
        "web.service.dc1.eu.consul., AAAA, true, dc1.eu.consul.",
        "web.service.dc2.eu.consul., A, false, consul.",
        "a.web.service.consul., A, false, consul.",
        "1.2.3.web.service.consul., A, false, consul.",
        "_web._green.service.consul., SRV, false, consul.",
        "instance.mail.service.sd.example.com., A, false, sd.example.com."
    })
    void aNegativeAnswerHasTheSoaOfItsOwnZone(String name, String type, boolean exists, String zone) {
        Answers.Answer answer = ask(name, type);
        assertEquals(exists ? DnsResponseCode.NOERROR : DnsResponseCode.NXDOMAIN, answer.code());
        assertEquals("", data(answer.answers()));
        assertEquals(
                List.of("@ 5 SOA ns-10-9-0-1.@ hostmaster.@ 42 3600 600 86400 5".replace("@", zone)),
                answer.authority().stream().map(Messages::line).toList());
        assertEquals(data(answer.authority()), data(ask(zone, "SOA").answers()));
    }

    @Test
    void theNameServersComeWithTheirAddresses() {
        Answers.Answer answer = ask("consul.", "NS");
        assertEquals(
                "dns.example.com. + ns-10-9-0-1.consul. + ns-20010db8000000000000000000000009.consul.",
                data(answer.answers()));
        assertEquals("10.9.0.1 + 2001:db8::9", data(answer.additional()));
    }

    @Test
    void theZoneOfTheCellKeepsItsOwnForms() {
        assertEquals("10.0.0.2", data(ask("primary.web.service.paris.ls.", "A").answers()));
        assertEquals(
                DnsResponseCode.NXDOMAIN,
                ask("_web._primary.service.paris.ls.", "SRV").code());
    }

    @ParameterizedTest
    @ValueSource(strings = {"web.service.proconsul.", "example.com.", "consul.example.com."})
    void aSimilarNameIsRefused(String name) {
        assertEquals(DnsResponseCode.REFUSED, ask(name, "A").code());
    }
}
