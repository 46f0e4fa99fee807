#!/bin/sh
# The `quorate-etcd` command of an installation from the git URL. See quorate.sh.
program=$(dirname "$(readlink -f "$0")")/../../packed/program
exec node "$program/node_modules/@quorate/etcd/dist/main.js" "$@"
