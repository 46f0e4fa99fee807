#!/bin/sh
# The `quorate` command of an installation from the git URL. prepare.cjs builds the program, and adds the pinned Node if
# the installing Node is too old. A shell script can exec it, so that signals reach the server directly.
program=$(dirname "$(readlink -f "$0")")/../../packed/program
node=$program/node
[ -x "$node" ] || node=node
exec "$node" "$program/dist/main.js" "$@"
