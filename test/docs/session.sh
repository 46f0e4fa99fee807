# Sourced by the Bash session of every page, before its first example.
set -euo pipefail

# Without --fail, an HTTP error would pass.
curl() { command curl --silent --show-error --fail "$@"; }

# A reader runs `quorate start`, `quorate dev` and `quorate watch` in another terminal, unless the example appends `&`.
quorate() {
  if [[ $1 != start && $1 != dev && $1 != watch ]]; then command quorate "$@"
  elif [[ $BASHPID != "$$" ]]; then exec quorate "$@"
  else background_until . quorate "$@"
  fi
}

# background_until PATTERN COMMAND...: starts the command, and returns once its standard output matches.
background_until() {
  local output
  output=$(mktemp)
  "${@:2}" >"$output" &
  await_output "$1" "$output" $!
  cat "$output"
}

# await_output PATTERN FILE PID: fails if the process exits before the file matches.
await_output() {
  until grep -qs -- "$1" "$2"; do
    kill -0 "$3" 2>/dev/null || grep -q -- "$1" "$2"
    sleep 0.05
  done
}

# start_node FLAGS...: a one-node cluster on the default ports.
start_node() { quorate start --form --name n1 "$@"; }

# start_machines FILE: three nodes on 10.0.0.1 to 10.0.0.3, from the systemd environment file of the first.
start_machines() {
  local n pids=()
  for n in 1 2 3; do
    (
      set -a
      QUORATE_LISTEN_HTTP_URL=http://127.0.0.1:428$n
      source <(sed -E "/INITIAL_CLUSTER/!{s/\bn1\b/n$n/; s/10\.0\.0\.1/10.0.0.$n/}" "$1")
      quorate start --data-dir "machine$n" >"machine$n.json"
    ) &
    pids[n]=$!
  done
  for n in 1 2 3; do await_output ready "machine$n.json" "${pids[n]}"; done
}

# Stops every background process of the session.
stop_all() {
  kill $(jobs -p)
  wait
}

# use_scripts [FLAG]: provides the repository's npm scripts, with FLAG appended to each. They skip their first step, the
# installation and build, because repeating it would rewrite files that other tests are using.
use_scripts() {
  sed -E "s|node tools/launch.ts --build ([^\"]*)|node '$REPOSITORY'/tools/launch.ts \1 ${1:-}|" \
    "$REPOSITORY/package.json" >package.json
}

# provide PACKAGE...: links packages of the shared project into the page's own project.
provide() {
  local name
  for name; do
    ls -d "$SHARED/node_modules/$name" >/dev/null
    mkdir -p "$(dirname "node_modules/$name")"
    ln -s "$SHARED/node_modules/$name" "node_modules/$name"
  done
}

# install_from_shared install ARGUMENT...: like `npm install`, but links the packages that the shared project installed.
install_from_shared() {
  local argument
  [[ $1 == install ]]
  for argument in "${@:2}"; do
    if [[ -f $argument && $argument =~ /quorate-([a-z-]+)\.tgz$ ]]; then argument=@quorate/${BASH_REMATCH[1]}; fi
    provide "$argument"
  done
}
