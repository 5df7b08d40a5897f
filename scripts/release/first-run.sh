# shellcheck shell=bash
# The first two commands of a user. verify.sh runs this through as-new-user.sh.
if unshare --user true 2>/dev/null; then echo '--- with user namespaces'; else echo '--- without user namespaces'; fi
TIMEFORMAT='--- install and first result: %0R s (CPU: %0U s user, %0S s system)'
time {
  npm install --global chaos-orchestrator
  chaos run flaky-wan.yml
}
test -s reports/*flaky-wan*/report.html
