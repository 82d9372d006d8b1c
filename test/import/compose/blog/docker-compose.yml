version: "3.8"
services:
  wordpress:
    image: wordpress:6-apache
    container_name: blog
    restart: always
    ports:
      - target: 80
        published: "8000"
    environment:
      - WORDPRESS_DB_HOST=mysql
      - WORDPRESS_DB_USER=wp
      - WORDPRESS_DB_PASSWORD=wp-secret
      - WORDPRESS_DB_NAME=blog
      - WORDPRESS_TABLE_PREFIX
    volumes: [html:/var/www/html]
    links: ["mysql"]
  mysql:
    image: mysql:8.4
    environment:
      MYSQL_DATABASE: blog
      MYSQL_USER: wp
      MYSQL_PASSWORD: wp-secret
      MYSQL_ROOT_PASSWORD: root-secret
      MYSQL_ALLOW_EMPTY_PASSWORD: "no"
    command: --max-connections=50
    volumes: ["db:/var/lib/mysql"]
    healthcheck: { test: ["CMD", "mysqladmin", "ping", "-h", "localhost"] }
volumes: { html, db }
