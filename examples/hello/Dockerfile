FROM node:24-slim
COPY server.mjs /app/
USER 1000
EXPOSE 8080
CMD ["node", "/app/server.mjs"]
