rm -rf /var/lib/rabbitmq/* /var/lib/rabbitmq/.erlang.cookie /etc/rabbitmq/rabbitmq-env.conf
install -d -o rabbitmq -g rabbitmq -m 1777 /var/lib/rabbitmq /etc/rabbitmq /etc/rabbitmq/conf.d /var/log/rabbitmq
cat >/etc/rabbitmq/conf.d/10-defaults.conf <<'END'
loopback_users.guest = false
log.console = true
END
echo '[rabbitmq_management,rabbitmq_prometheus].' >/etc/rabbitmq/enabled_plugins
chown -R rabbitmq:rabbitmq /etc/rabbitmq
ln -sf /var/lib/rabbitmq/.erlang.cookie ~root/.erlang.cookie
