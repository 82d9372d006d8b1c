FROM node:24 AS production
EXPOSE 3000
COPY . /app
