# Prints this server's role in the stream: leader, follower, or none if it knows no leader.
status=$(curl -sSf 'http://127.0.0.1:8222/jsz?streams=true') || exit
echo "$status" | jq -r --arg self "$(hostname)" '
  .account_details[0].stream_detail[0].cluster.leader
  | if . == $self then "leader" elif . then "follower" else "none" end'
