# A node in a container, from the Debian package:
#   packaging/deb docker && docker build -t akkaha docker
# compose.yaml runs the image and lists the permissions that it needs.
FROM debian:bookworm-slim
COPY akkaha_*.deb /tmp/
# The slim image leaves out /usr/share/doc, from which a configuration may include patient.conf.
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        -o 'Dpkg::Options::=--path-include=/usr/share/doc/akkaha/*' \
        /tmp/akkaha_*_"$(dpkg --print-architecture)".deb qemu-system-x86 qemu-utils ipmitool iproute2 \
    && rm -rf /tmp/akkaha_*.deb /var/lib/apt/lists/*
# Configuration; the node's vote and state log; sockets and records of running guests.
VOLUME ["/etc/akkaha", "/var/lib/akkaha", "/run/akkaha"]
EXPOSE 4400/tcp 4400/udp 4480/tcp
# Unhealthy only if the daemon does not respond (exit code 3). A restart fixes nothing else, and kills the guests.
HEALTHCHECK --interval=30s --timeout=15s --start-period=60s CMD akkaha status --check || [ $? -lt 3 ]
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/bin/akkaha"]
CMD ["node", "run", "--config", "/etc/akkaha/node.conf"]
