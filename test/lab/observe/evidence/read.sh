#!/bin/sh
# Prints the copy of a member. Only r1 gets the records, so the copy of r2 is empty.
[ "$CHAOS_MEMBER" = r2 ] || cat "/run/$CHAOS_LEDGER-$CHAOS_MEMBER"
