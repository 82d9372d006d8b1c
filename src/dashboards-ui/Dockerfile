ARG BASE=docker.io/library/node:24.21.0-bookworm-slim
ARG SERVER=docker.io/library/caddy:2.11.4

FROM ${SERVER} AS server

FROM ${BASE} AS build
# A site without the public registry gives its own: --build-arg NPM_CONFIG_REGISTRY=https://…
ARG NPM_CONFIG_REGISTRY
WORKDIR /build
COPY package.json package-lock.json index.html vite.config.js ./
COPY no-federation ./no-federation
COPY src ./src
# In one step, which leaves nothing but the page: its packages would be a layer of 400 MB on whatever machine builds it.
RUN npm ci --ignore-scripts --no-audit --no-fund --no-update-notifier \
 && npm run build \
 && mv dist /page && rm -rf node_modules "$(npm config get cache)" \
 && chmod -R a+rX /page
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
# Last, so that what is above stays in the builder's cache.
ARG SOURCE=
ARG REVISION=
ARG CREATED=
LABEL org.opencontainers.image.title="quorum-dashboards" \
      org.opencontainers.image.description="The page of dashboards, and the server that passes its queries on to Prometheus" \
      org.opencontainers.image.version="0.1.0" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.source="${SOURCE}" \
      org.opencontainers.image.revision="${REVISION}" \
      org.opencontainers.image.created="${CREATED}"
