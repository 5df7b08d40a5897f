#!/bin/sh
# Reads a client's name, and prints that client's records as the server stores them, followed by the line "end".
set -e
read -r name

if [ -e "/srv/$name.img" ]; then
  # Replay the journal in a copy, as the next mount would. Exit code 1 means that e2fsck has changed the copy.
  cp "/srv/$name.img" "/tmp/$name.img"
  e2fsck -p -E journal_only "/tmp/$name.img" >&2 || [ $? = 1 ]
  debugfs -R "stat /$name" "/tmp/$name.img" | grep -q 'Type: regular'
  debugfs -R "cat /$name" "/tmp/$name.img"
else
  cat "/srv/nfs/$name"
fi
printf '\nend\n'
