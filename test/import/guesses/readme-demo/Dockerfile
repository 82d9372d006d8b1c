# Right: the service runs as the image does. Nothing of the README is in the stack file, except as a comment.
FROM node:22-slim
WORKDIR /app
COPY . .
RUN npm ci --omit=dev
USER 1000:1000
EXPOSE 8080
CMD ["node", "server.js"]
