#!/bin/sh
set -e
sed "s/@PRIORITY@/$PRIORITY/" /etc/keepalived.conf.in >/etc/keepalived/keepalived.conf
sed "s/@AUTO@/$AUTO/" /etc/csync2.cfg.in >/etc/csync2.cfg
# csync2 requires the same key on both hosts. The lab is isolated, so any text will do.
echo this_text_is_not_a_secret_and_only_identifies_the_group >/etc/csync2.key
# Give up a connection attempt after a few seconds, so that the next attempt starts soon after the link returns.
echo 1 >/proc/sys/net/ipv4/tcp_syn_retries
mkdir -p /etc/policy /var/lib/csync2
keepalived --dont-fork --log-console --vrrp &
exec python3 /manager.py
