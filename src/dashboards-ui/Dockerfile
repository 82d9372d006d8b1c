# The context has the built page in page/: src/program/dashboards-page.ts prepares it.
ARG BASE=docker.io/library/node:24.21.0-bookworm-slim
ARG SERVER=docker.io/library/caddy:2.11.4

FROM ${SERVER} AS server

# This stage only copies files, so it runs on the builder's own platform, without emulation. The default is for Docker's legacy builder.
FROM --platform=${BUILDPLATFORM:-linux} ${BASE} AS build
COPY page /page
RUN chmod -R u=rwX,go=rX /page
# The official image lets Caddy open ports below 1024. A pod without that right could not even start the file, so its content is copied alone.
COPY --from=server /usr/bin/caddy /tmp/caddy
RUN mkdir -p /server/usr/bin && cat /tmp/caddy > /server/usr/bin/caddy && chmod -R 755 /server
# conda-forge's build, which local clusters can have, needs no library but the loader.
RUN if ldd /server/usr/bin/caddy > /dev/null 2>&1; then cp --dereference --parents /lib*/ld-linux* /server; fi

FROM scratch
COPY --from=build /server /
COPY --from=build /page /srv/dashboards
USER 10001:10001
EXPOSE 8080
ENTRYPOINT ["/usr/bin/caddy"]
CMD ["run", "--config", "/etc/pages/caddy.json"]
LABEL org.opencontainers.image.title="quorum-dashboards" \
      org.opencontainers.image.description="The page of dashboards, and the server that passes its queries on to Prometheus" \
      org.opencontainers.image.licenses="Apache-2.0"
