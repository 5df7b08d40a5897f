#!/bin/sh
# Usage: say.sh TYPE MUST_HIT CONDITION MESSAGE. Prints an assertion line without an SDK.
printf '{"antithesis_assert":{"assert_type":"%s","must_hit":%s,"hit":true,"condition":%s,"message":"%s"}}\n' "$@"
