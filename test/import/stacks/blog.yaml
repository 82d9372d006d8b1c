# TODO: unlike in Docker, wordpress cannot connect to the internet;
#   add to each that needs to: outbound: [{ subnet: 0.0.0.0/0, port: 443, reason: it calls other sites }]
config:
  quorum:services:
    # TODO: WORDPRESS_TABLE_PREFIX is not set, so it is skipped, as in Compose; write a plain setting in env;
    #   for a password or a key, write only { secure: unset } in secrets.env, and run npx quorum secret set
    wordpress:
      image: wordpress:6-apache
      expose: { port: 8000 }
      env: { WORDPRESS_DB_HOST: mysql, WORDPRESS_DB_USER: wp, WORDPRESS_DB_NAME: blog }
      secrets: { generated: { WORDPRESS_DB_PASSWORD: mysql/password } }
      volumes: { html: { mountPath: /var/www/html, storageGiB: 10 } }
      after: [mysql]
      calls: [mysql]
    mysql:
      image: mysql:8.4
      args: [--max-connections=50]
      env: { MYSQL_DATABASE: blog, MYSQL_USER: wp, MYSQL_ALLOW_EMPTY_PASSWORD: "no" }
      secrets: { generated: { MYSQL_PASSWORD: mysql/password, MYSQL_ROOT_PASSWORD: mysql/root-password } }
      volumes: { db: { mountPath: /var/lib/mysql, storageGiB: 10 } }
  quorum:security: { generatedSecrets: { mysql: { keys: [password, root-password] } } }
