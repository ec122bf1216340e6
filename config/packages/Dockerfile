# The image has the Debian package. config/packages/image builds it, with target/packages as the context.
ARG BASE_IMAGE=debian:13-slim
FROM ${BASE_IMAGE}
LABEL org.opencontainers.image.title=lockservice org.opencontainers.image.licenses=Apache-2.0
# Kubernetes wants to know the number of the user, and that volumes belong to the same one in each version.
RUN groupadd --system --gid 730 lockservice \
    && useradd --system --uid 730 --gid 730 --home-dir /var/lib/lockservice --no-create-home lockservice
COPY lockservice_*_all.deb /tmp/lockservice.deb
# Java does not install without the directory for manuals, which a slim base may lack.
# The package ignores a failure of faster-start, but a read-only container needs its library for epoll.
RUN mkdir -p /usr/share/man/man1 \
    && apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends /tmp/lockservice.deb curl iproute2 \
    && test -d /usr/share/lockservice/lib/native \
    && apt-get clean \
    && rm -rf /tmp/* /var/lib/apt/lists/*
USER 730
WORKDIR /var/lib/lockservice
VOLUME /var/lib/lockservice
EXPOSE 7301 7401
# On TERM, the replica hands over its leadership and its clients, and exits within ten seconds.
STOPSIGNAL SIGTERM
# Asks at the addresses where the server really listens, so that this needs no configuration and no second Java. Only the ports of HTTP
# and ZooKeeper let more than 100 connections wait, and the kernel lists them in any order. ZooKeeper's ports log a warning for each
# request, so the check begins with the lowest file descriptor: the server opens HTTP first. A large state takes minutes to start.
HEALTHCHECK --start-period=10m CMD for at in $(ss -Hltnp | awk '/"java"/ && $3 > 100 {sub(/^\*/, "127.0.0.1", $4); sub(/.*fd=/, "", $6); print $6 + 0, $4}' | sort -n | cut -d ' ' -f 2); do for scheme in http https; do curl -sfgk -m 10 --noproxy '*' -H 'Host: localhost' -o /dev/null "$scheme://$at/health/live" && exit 0; done; done; exit 1
ENTRYPOINT ["lockservice-server"]
