ip address replace "10.0.0.$ID/24" dev eth1
install -d -o postgres -g postgres /var/lib/patroni /run/postgresql
sed "s/@ID@/$ID/; s/MODE/$MODE/; s/FAILSAFE/$FAILSAFE/; s/DCS_API/$DCS_API/; s/CHECK_TIMELINE/$CHECK_TIMELINE/" /etc/patroni.yml >/run/patroni.yml
cd /
HOME=/var/lib/patroni exec setpriv --reuid postgres --regid postgres --init-groups patroni /run/patroni.yml
