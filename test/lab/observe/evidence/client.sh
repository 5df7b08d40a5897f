#!/bin/sh
# A ledger client that keeps its records in memory. With the argument 'strict', it exits if it is asked for an unknown member.
records=
while read -r line; do
  field() { echo "$line" | sed -E "s/.*\"$1\":([^,}]*).*/\1/"; }
  type=$(field type | tr -d '"') value=
  [ "$type" = add ] && records="$records${records:+,}$(field element)"
  [ "$type" = read ] && value=",\"value\":[$records]"
  case "$1 $line" in strict*invalid*) exit 1 ;; esac
  echo "{\"src\":$(field dest),\"dest\":$(field src),\"body\":{\"type\":\"${type}_ok\",\"in_reply_to\":$(field msg_id)$value}}"
done
