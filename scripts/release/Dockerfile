# The build context is a global npm prefix in which chaos is installed. See build-container.sh.
# The base must be Debian 12 with Node.js.
ARG BASE

FROM ${BASE} AS unpacked
COPY . /opt/chaos
# Every user can read the images in /var/cache/chaos, so a run does not have to unpack them.
RUN package=/opt/chaos/lib/node_modules/chaos-orchestrator/node_modules/chaos-orchestrator-images-linux-x64 \
  && /opt/chaos/bin/chaos images import "$package/images.tar" \
  && rm -r "$package"

FROM ${BASE}
# The upgrade ensures that Debian's mirrors still have the source of every package. An empty list needs no network.
ARG PACKAGES="ca-certificates git iproute2 nftables procps skopeo"
RUN [ -z "$PACKAGES" ] || { apt-get update && apt-get upgrade -y && apt-get install -y --no-install-recommends $PACKAGES \
  && rm -r /var/lib/apt/lists/*; }
COPY --from=unpacked /opt/chaos /opt/chaos
COPY --from=unpacked /var/cache/chaos /var/cache/chaos
RUN ln -s /opt/chaos/bin/* /usr/local/bin && install -d -m 1777 /work
# With `docker run --user`, the user has no home directory.
ENV HOME=/tmp
WORKDIR /work
# GitLab starts a shell in the container, so there is no entry point.
ENTRYPOINT []
CMD ["chaos", "--help"]
