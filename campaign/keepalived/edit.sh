# Edits keepalived.conf with a sed expression, and reloads keepalived if it runs.
file=/etc/keepalived/keepalived.conf
text=$(sed "$1" $file) && echo "$text" >$file
pkill -HUP -o -x keepalived || true
