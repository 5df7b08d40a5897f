#!/bin/sh
# Prints one line at once, and an error through a program that would buffer it. cut uses the C library's buffer.
print() {
  echo started
  case $1 in
    perl) perl -e 'print "ERROR\n" while sleep 5' ;;
    held) while sleep 5; do echo alive; done & (echo ERROR && sleep 999) | cut -c 1- ;;
    flushed) while sleep 5; do echo ERROR; done | stdbuf -oL cut -c 1- ;;
    opaque) env -i perl -e 'print "ERROR\n"; sleep 999' ;;
    blocks) perl -e 'open(F, ">&1"); until (-e "/run/go") { sleep 1 } print F "line\n" x 2000, "ERROR\n"; sleep 999' ;;
    wrapped) perl -e 'open(F, ">&1"); print F "ERROR\n"; sleep 999' ;;
    startup) perl -e 'open(F, ">&1"); until (-e "/run/go") { syswrite(F, "starting\n"); select(undef, undef, undef, 0.4) } print F "ERROR\n"; sleep 999' ;;
    silent) sleep 999 ;;
    filtered) (echo ERROR && sleep 999) | sort ;;
    killed) while sleep 1; do echo alive; done & (until [ -e /run/go ]; do sleep 0.2; done && echo ERROR && sleep 999) | cut -c 1- ;;
  esac
}
case $1 in
  awk)
    while sleep 5; do echo alive; done &
    (echo ERROR && sleep 999) | awk $2 '{ print; fflush() }'
    ;;
  shared)
    perl -e 'open(F, ">>/run/app.log"); syswrite(F, "alive\n") while sleep 1' &
    perl -e 'open(F, ">>/run/app.log"); select F; $| = @ARGV; print "ERROR\n" while sleep 2' $2
    ;;
esac
print "$1" | tee /run/app.log >/dev/null &
print "$1" | cat
