#!/bin/bash
set -euo pipefail
# slapd sizes its connection table by the open-file limit.
ulimit -n 1024

if [ ! -d /srv/ldap ]; then
  mkdir -p /srv/ldap
  # Only the primary has entries.sh.
  if [ -f /entries.sh ]; then sh /entries.sh | slapadd -q -w -f /etc/ldap/slapd.conf; fi
fi
# -d keeps slapd in the foreground. The level "none" logs only important messages.
exec slapd -d none -f /etc/ldap/slapd.conf
