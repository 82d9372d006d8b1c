# Right: Docker does not read .env.example, so none of its values is deployed. A comment lists its names.
FROM node:22-slim
WORKDIR /app
COPY . .
RUN npm ci --omit=dev
USER 1000:1000
EXPOSE 8080
CMD ["node", "server.js"]
