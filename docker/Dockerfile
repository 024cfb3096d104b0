# All images of Assay: `tools`, and the targets `etcd` and `node`, which extend it.
#
# BASE_IMAGE must be Debian with Node 20 or newer. An image made by docker/base-image already contains all packages, so
# that a build needs neither a registry nor a package mirror.
#
# `etcd` comes before `node` because engines without BuildKit build every stage up to the requested one, and only `node`
# changes with each build of Assay.
ARG BASE_IMAGE=node:24-bookworm-slim

# The tools that inject faults. User 10001 runs the servers. User 10002 runs the sidecars: iptables recognizes the
# relay's connections by this user.
FROM ${BASE_IMAGE} AS tools
RUN if ! command -v iptables >/dev/null || ! command -v tc >/dev/null || ! command -v ps >/dev/null \
      || ! command -v tcc >/dev/null || ! command -v mkfs.ext4 >/dev/null; then \
      apt-get update && apt-get install -y --no-install-recommends iptables iproute2 procps tcc e2fsprogs \
      && rm -rf /var/lib/apt/lists/*; \
    fi
RUN install -d /assay /assay/clock && install -d -o 10001 -g 10001 /assay/data \
    && echo '+0' >/assay/clock/offset
# Packages must not start their services when an image installs them.
RUN printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d && chmod 755 /usr/sbin/policy-rc.d
COPY sidecar.mjs relay.mjs wall-clock.c slow-disk.c own-disk name-user lend-tools borrowed.bash collect-files \
     capture-packets voidstar.c stop-faults.c sdk-lines.h debian-mirror /assay/
RUN for library in wall-clock slow-disk; do \
      tcc -shared -nostdlib -o /assay/$library.so /assay/$library.c || exit; \
    done && chmod 755 /assay/own-disk /assay/name-user && sh /assay/lend-tools

FROM tools AS etcd
RUN if ! command -v etcd >/dev/null; then \
      apt-get update && apt-get install -y --no-install-recommends etcd-server && rm -rf /var/lib/apt/lists/*; \
    fi && /assay/name-user
USER 10001:10001
WORKDIR /assay

FROM tools AS node
RUN /assay/name-user
COPY assay-node.mjs /assay/
USER 10001:10001
WORKDIR /assay
CMD ["node", "/assay/assay-node.mjs"]
