#!/bin/sh
# The `quorate` command of an installation from the git URL. prepare.ts builds the program.
program=$(dirname "$(readlink -f "$0")")/../../packed/program
exec node "$program/dist/main.js" "$@"
