#!/bin/sh
# Prints the directory as LDIF: two service accounts and 20 users. The password of NAME is NAME-password.
cat <<END
dn: dc=example,dc=com
objectClass: domain
dc: example

END
for name in app replica $(seq -f user%g 0 19); do
  printf '%s\n' "dn: uid=$name,dc=example,dc=com" 'objectClass: account' 'objectClass: simpleSecurityObject' \
    "uid: $name" "userPassword: $name-password" ''
done
