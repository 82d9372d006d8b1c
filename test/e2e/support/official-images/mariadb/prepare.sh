# Debian's package makes a database at once; this image makes one where its volume is.
rm -rf /var/lib/mysql /etc/mysql/mariadb.conf.d/50-server.cnf
install -d -o mysql -g mysql -m 1777 /var/lib/mysql /run/mysqld
mkdir /docker-entrypoint-initdb.d
