#!/bin/sh
# Runs the arguments as vtysh commands. A semicolon also separates commands.
# Errors are ignored: a daemon that is down reads its original configuration when it starts.
vtysh -c "$(printf '%s\n' "$@" | tr ';' '\n')"
exit 0
