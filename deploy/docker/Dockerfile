# An image with one node, from the archive of deploy/package/build:
#   deploy/package/build deploy/docker
#   docker build -t murmuration deploy/docker

FROM eclipse-temurin:25-jdk AS build
ADD murmuration.tar.gz /opt/
# A Java with the modules that a node uses, and archives of classes, which halve the time of a start.
RUN mv /opt/murmuration-* /opt/murmuration \
 && jlink --output /opt/java --strip-debug --no-header-files --no-man-pages --add-modules \
java.base,java.logging,java.management,java.naming,java.net.http,java.security.jgss,java.sql,java.xml,jdk.httpserver,jdk.jfr,jdk.naming.dns,jdk.net,jdk.unsupported \
 && /opt/java/bin/java -Xshare:dump \
 && JAVA_HOME=/opt/java /opt/murmuration/bin/murmuration --version \
 && JAVA_HOME=/opt/java /opt/murmuration/bin/murmuration node --etcd 127.0.0.1:2379 --help >/dev/null

FROM debian:stable-slim
# Process 1 collects processes that have lost their parent, as health checks may leave them. The JVM does not.
RUN command -v tini || { apt-get update && apt-get install -y --no-install-recommends tini && rm -rf /var/lib/apt/lists/*; }
COPY --from=build /opt /opt
RUN ln -s /opt/murmuration/bin/murmuration /usr/local/bin/murmuration \
 && groupadd --gid 10001 murmuration \
 && useradd --uid 10001 --gid 10001 --no-create-home --home-dir /var/lib/murmuration murmuration \
 && install -d -o murmuration -g murmuration -m 700 /var/lib/murmuration /run/murmuration
ENV JAVA_HOME=/opt/java \
    MURMURATION_RUN=/run/murmuration
USER 10001:10001
WORKDIR /var/lib/murmuration
VOLUME /var/lib/murmuration
# Gossip, consensus, management
EXPOSE 7100/udp 7300/tcp 7180/tcp
HEALTHCHECK --interval=30s --timeout=10s --start-period=60s CMD ["murmuration", "members"]
# The script replaces itself by the JVM, which gets SIGTERM from tini and leaves the cluster.
ENTRYPOINT ["tini", "--", "murmuration"]
CMD ["node", "--data", "/var/lib/murmuration/data"]
