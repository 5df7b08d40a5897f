set -e
mkdir -p /etc/gdnsd/zones
sed "s/@TTL@/$TTL/g" /etc/gdnsd/example.com.zone >/etc/gdnsd/zones/example.com
# Wait for both web servers. gdnsd's first health check decides its first answers, and some clients cache those forever.
for site in 10.1.0.10 10.2.0.10; do
  until nc -z -w 1 $site 80; do sleep 0.2; done
done
exec gdnsd start
