package io.lockservice.server.dns;

import static io.netty.handler.codec.dns.DnsRecordType.A;
import static io.netty.handler.codec.dns.DnsRecordType.AAAA;
import static io.netty.handler.codec.dns.DnsRecordType.CNAME;
import static io.netty.handler.codec.dns.DnsRecordType.SRV;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.dns.DnsMetrics.Transport;
import io.lockservice.server.networks.Networks;
import io.netty.handler.codec.dns.DnsQuery;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsSection;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The addresses that a reply has behind the alias of an instance with a host name. */
final class HostNamesTest {
    private static final String DB = "db.service.consul.";
    private static final String ALIAS = DB + " 0 CNAME DB.corp.test.";

    private final Directory directory = new Directory();
    private final Codec codec = new Codec();
    private final List<String> asked = new ArrayList<>();
    private final List<Promise<List<InetAddress>>> lookups = new ArrayList<>();
    private Promise<Void> patience = Promise.promise();
    private long nanos;
    private final OutsideHosts outside = new OutsideHosts(
            List.of("corp.test", "example.com", "node.consul"), this::lookUp, () -> patience.future(), () -> nanos);
    private final Replies replies =
            new Replies(directory.answers(new SplittableRandom(1)), outside, Edns.SAFE_PAYLOAD_BYTES);

    @AfterEach
    void close() {
        codec.close();
    }

    private Future<List<InetAddress>> lookUp(String name) {
        asked.add(name);
        lookups.add(Promise.promise());
        return lookups.get(lookups.size() - 1).future();
    }

    private void resolverFinds(String... addresses) {
        lookups.remove(0)
                .complete(Stream.of(addresses)
                        .map(each -> Objects.requireNonNull(Networks.literal(each)))
                        .toList());
    }

    private Future<DnsResponse> send(String name, DnsRecordType type, Age age) throws Codec.Malformed {
        DnsQuery query = codec.query(Buffer.buffer(Messages.bytes(Messages.query(name, type))));
        Future<Replies.Reply> reply = replies.to(query, "10.9.0.1", Transport.UDP, age);
        query.release();
        return reply.map(made -> {
            byte[] bytes = codec.datagram(made.message()).getBytes();
            assertTrue(bytes.length <= Edns.PLAIN_PAYLOAD_BYTES);
            return Messages.response(bytes);
        });
    }

    private Future<List<String>> ask(String name, DnsRecordType type) throws Codec.Malformed {
        return send(name, type, Age.FRESH).map(reply -> Messages.lines(reply, DnsSection.ANSWER));
    }

    @Test
    void queriesShareALookupAndItsResultForAWhile() throws Exception {
        directory.add("db", "a", "DB.corp.test", 5432, 1);
        Future<List<String>> ipv4 = ask(DB, A);
        Future<List<String>> ipv6 = ask(DB, AAAA);
        assertFalse(ipv4.isComplete());
        resolverFinds("10.0.0.9", "2001:db8::9");
        assertEquals(List.of(ALIAS, "DB.corp.test. 0 A 10.0.0.9"), ipv4.result());
        assertEquals(List.of(ALIAS, "DB.corp.test. 0 AAAA 2001:db8::9"), ipv6.result());
        assertEquals(ipv4.result(), ask(DB, A).result());
        assertEquals(List.of("db.corp.test."), asked);

        nanos += OutsideHosts.FOUND_NANOS;
        Future<List<String>> moved = ask(DB, A);
        resolverFinds("10.0.0.10");
        assertEquals(List.of(ALIAS, "DB.corp.test. 0 A 10.0.0.10"), moved.result());
    }

    @Test
    void aFailedLookupLeavesTheAliasAndIsSoonRepeated() throws Exception {
        directory.add("db", "a", "DB.corp.test", 5432, 1);
        Future<List<String>> first = ask(DB, A);
        lookups.remove(0).fail("no resolver");
        assertEquals(List.of(ALIAS), first.result());
        assertEquals(List.of(ALIAS), ask(DB, A).result());
        nanos += OutsideHosts.FAILED_NANOS;
        assertFalse(ask(DB, A).isComplete());
    }

    @Test
    void aSlowLookupServesLaterQueries() throws Exception {
        directory.add("db", "a", "DB.corp.test", 5432, 1);
        List<String> whole = List.of(ALIAS, "DB.corp.test. 0 A 10.0.0.9");
        assertEquals(List.of(ALIAS), afterPatience(ask(DB, A)));
        assertEquals(List.of(ALIAS), ask(DB, A).result());
        resolverFinds("10.0.0.9");
        assertEquals(whole, ask(DB, A).result());

        nanos += OutsideHosts.FOUND_NANOS;
        assertEquals(whole, afterPatience(ask(DB, A)));
        resolverFinds("10.0.0.9");
        nanos += OutsideHosts.FOUND_NANOS + OutsideHosts.RECENT_NANOS;
        assertEquals(List.of(ALIAS), afterPatience(ask(DB, A)));
        assertEquals(3, asked.size());
    }

    private List<String> afterPatience(Future<List<String>> reply) {
        assertFalse(reply.isComplete());
        patience.complete();
        patience = Promise.promise();
        return reply.result();
    }

    @Test
    void theResolverHearsOnlyOfAllowedHostsOfInstances() throws Exception {
        directory.add("db", "a", "DB.corp.test", 5432, 1);
        directory.add("near", "a", "db.notcorp.test", 5432, 1);
        assertEquals(
                List.of("near.service.consul. 0 CNAME db.notcorp.test."),
                ask("near.service.consul.", A).result());
        directory.add("own", "a", "gone.service.sd.example.com", 5432, 1);
        assertEquals(1, ask("own.service.consul.", A).result().size());
        assertEquals(List.of(), ask("db.corp.test.", A).result());
        assertEquals(List.of(ALIAS), ask(DB, CNAME).result());
        assertEquals(1, ask(DB, SRV).result().size());
        assertEquals(List.of(), asked);
    }

    @Test
    void aSlowResolverHoldsUpOnlySoManyQueries() {
        for (int i = 0; i < OutsideHosts.MAX_WAITING_QUERIES; i++) {
            assertFalse(outside.addressesOf("h" + i % OutsideHosts.MAX_LOOKUPS + ".corp.test.", null)
                    .isComplete());
        }
        assertEquals(List.of(), outside.addressesOf("h1.corp.test.", null).result());
        resolverFinds("10.0.0.9");
        assertFalse(outside.addressesOf("new.corp.test.", null).isComplete());
        assertEquals(List.of(), outside.addressesOf("newer.corp.test.", null).result());
    }

    @Test
    void theCacheDropsItsOldestHost() {
        for (int i = 0; i <= OutsideHosts.MAX_HOSTS; i++) {
            outside.addressesOf("h" + i + ".corp.test.", null);
            resolverFinds("10.0.0.9");
        }
        assertTrue(outside.addressesOf("h1.corp.test.", null).isComplete());
        assertFalse(outside.addressesOf("h0.corp.test.", null).isComplete());
    }

    @Test
    void theCellFollowsItsOwnNames() throws Exception {
        directory.add("db", "a", "primary.service.paris.ls", 5432, 1);
        directory.add("primary", "a", "pg.service.consul", 5432, 1);
        List<String> aliases = List.of(
                DB + " 0 CNAME primary.service.paris.ls.", "primary.service.paris.ls. 0 CNAME pg.service.consul.");
        assertEquals(aliases, ask(DB, A).result());
        directory.add("pg", "a", "10.0.0.9", 5432, 1);
        assertEquals(
                List.of(aliases.get(0), aliases.get(1), "pg.service.consul. 5 A 10.0.0.9"),
                ask(DB, A).result());
        assertEquals(aliases, ask(DB, AAAA).result());
        assertEquals(
                "pg.service.consul. 1 A 10.0.0.9",
                Messages.lines(send(DB, A, Age.STALE).result(), DnsSection.ANSWER)
                        .get(2));
        assertEquals(List.of(), asked);
    }

    @Test
    void aDomainWithinAZoneAllowsTheNamesThatTheCellLacks() throws Exception {
        directory.add("db", "a", "n1.node.consul", 5432, 1);
        Future<List<String>> reply = ask(DB, A);
        resolverFinds("10.0.0.9");
        assertEquals(List.of(DB + " 0 CNAME n1.node.consul.", "n1.node.consul. 0 A 10.0.0.9"), reply.result());
    }

    @Test
    void aChainMayLeaveTheCell() throws Exception {
        directory.add("old", "a", DB, 5432, 1);
        directory.add("db", "a", "DB.corp.test", 5432, 1);
        Future<List<String>> reply = ask("old.service.consul.", A);
        resolverFinds("10.0.0.9");
        assertEquals(List.of("old.service.consul. 0 CNAME " + DB, ALIAS, "DB.corp.test. 0 A 10.0.0.9"), reply.result());
    }

    @Test
    void aCircleOrALongChainGetsOnlyItsFirstAlias() throws Exception {
        directory.add("db", "a", "other.service.consul", 5432, 1);
        directory.add("other", "a", "DB.service.consul", 5432, 1);
        assertEquals(List.of(DB + " 0 CNAME other.service.consul."), ask(DB, A).result());
        for (int i = 0; i <= Answers.MAX_ALIASES; i++) {
            directory.add("s" + i, "a", "s" + (i + 1) + ".service.consul", 80, 1);
        }
        directory.add("s" + (Answers.MAX_ALIASES + 1), "a", "10.0.0.9", 80, 1);
        assertEquals(1, ask("s0.service.consul.", A).result().size());
        assertEquals(
                Answers.MAX_ALIASES + 1, ask("s1.service.consul.", A).result().size());
    }

    @Test
    void tooManyAddressesBehindAnAliasSendTheClientToTcp() throws Exception {
        directory.add("db", "a", "web.service.consul", 80, 1);
        for (int i = 0; i < 100; i++) {
            directory.add("web", "n" + i, "10.0.0." + i, 80, 1);
        }
        DnsResponse reply = send(DB, A, Age.FRESH).result();
        assertTrue(reply.isTruncated());
        assertEquals(1 + 27, reply.count(DnsSection.ANSWER));
    }
}
