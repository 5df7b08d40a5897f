#!/bin/sh
# Prints one line at once, and an error through a program that would buffer it. cut uses the C library's buffer.
print() {
  echo started
  case $1 in
    perl) perl -e 'print "ERROR\n"; sleep 999' ;;
    held) (echo ERROR && sleep 999) | cut -c 1- ;;
    flushed) (echo ERROR && sleep 999) | stdbuf -oL cut -c 1- ;;
    opaque) env -i perl -e 'print "ERROR\n"; sleep 999' ;;
  esac
}
print "$1" >/run/app.log &
print "$1" | cat
