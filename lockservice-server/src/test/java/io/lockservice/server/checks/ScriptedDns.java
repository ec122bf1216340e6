package io.lockservice.server.checks;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.dns.DatagramDnsQuery;
import io.netty.handler.codec.dns.DatagramDnsQueryDecoder;
import io.netty.handler.codec.dns.DatagramDnsResponse;
import io.netty.handler.codec.dns.DatagramDnsResponseEncoder;
import io.netty.handler.codec.dns.DefaultDnsRawRecord;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.handler.codec.dns.DnsSection;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.SingletonDnsServerAddressStreamProvider;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A DNS server on loopback. It ends with its event loop. */
final class ScriptedDns extends SimpleChannelInboundHandler<DatagramDnsQuery> {
    static final List<String> SILENT = List.of("silent");
    static final List<String> BROKEN = List.of("broken");

    /** The addresses of each name, which ends with a dot. Other names do not exist. */
    final Map<String, List<String>> zone = new ConcurrentHashMap<>();

    private final InetSocketAddress address;

    ScriptedDns(EventLoop loop) {
        Channel channel = new Bootstrap()
                .group(loop)
                .channel(NioDatagramChannel.class)
                .handler(new DatagramDnsQueryDecoder())
                .bind("127.0.0.1", 0)
                .syncUninterruptibly()
                .channel();
        channel.pipeline().addLast(new DatagramDnsResponseEncoder(), this);
        address = (InetSocketAddress) channel.localAddress();
    }

    DnsNameResolverBuilder client() {
        return new DnsNameResolverBuilder()
                .nameServerProvider(new SingletonDnsServerAddressStreamProvider(address))
                .queryTimeoutMillis(600_000)
                .searchDomains(List.of("shop.test"))
                .ndots(1);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The test notices a lost answer.
    protected void channelRead0(ChannelHandlerContext context, DatagramDnsQuery query) {
        DnsQuestion question = query.recordAt(DnsSection.QUESTION);
        List<String> found = zone.getOrDefault(question.name(), List.of());
        if (found.equals(SILENT)) {
            return;
        }
        DatagramDnsResponse reply =
                new DatagramDnsResponse(/* sender= */ query.recipient(), /* recipient= */ query.sender(), query.id());
        reply.addRecord(DnsSection.QUESTION, question);
        if (found.isEmpty() || found.equals(BROKEN)) {
            reply.setCode(found.isEmpty() ? DnsResponseCode.NXDOMAIN : DnsResponseCode.SERVFAIL);
        } else {
            found.stream()
                    .filter(each -> each.contains(":") == question.type().equals(DnsRecordType.AAAA))
                    .map(each -> Unpooled.wrappedBuffer(NetUtil.createByteArrayFromIpAddressString(each)))
                    .forEach(bytes -> reply.addRecord(
                            DnsSection.ANSWER, new DefaultDnsRawRecord(question.name(), question.type(), 0, bytes)));
        }
        context.writeAndFlush(reply);
    }
}
