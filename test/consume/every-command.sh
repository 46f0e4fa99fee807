# Uses every subcommand of the `quorate` and `quorate-etcd` on PATH. It runs in an empty directory and in its own network
# namespace. PROGRAM_NODE is the Node.js that runs them.
set -euxo pipefail
export QUORATE_TIMEOUT=60s

# prints PATTERN: fails unless the standard input matches.
prints() {
  local text
  text=$(cat)
  grep -qE -- "$1" <<<"$text"
}

# background NAME PATTERN COMMAND...: starts the command, and returns once its standard output matches.
declare -A pids
background() {
  : >"$1.out"
  "${@:3}" >>"$1.out" &
  pids[$1]=$!
  (
    set +x
    until grep -q -- "$2" "$1.out"; do kill -0 $!; sleep 0.05; done
  )
}

stop() {
  kill "${pids[$1]}"
  wait "${pids[$1]}" || [[ $? == 143 ]]
}

url() { echo "http://127.0.0.1:427$1"; }

# start NUMBER FLAGS...: node 0 has the default ports.
start() {
  background "n$1" ready quorate start --name "n$1" --listen-url "$(url "$1")" --listen-http-url "http://127.0.0.1:428$1" \
    --machines door.ts --allow-deploy --request-timeout 60s --reconfig-timeout 60s --log-level warn "${@:2}"
}

# The enum needs the TypeScript compiler, the alias the tsconfig.json reader, and the schedule the cron parser.
echo '{ "compilerOptions": { "paths": { "~/*": ["./*"] } } }' >tsconfig.json
echo 'export enum State { Locked = "locked", Ringing = "ringing" }' >state.ts
cat >door.ts <<'END'
import { defineMachine, reject } from "@quorate/machine";
import { State } from "~/state";
const alarms = { open: { afterMs: 0, transition: "open" }, yearly: { cron: "0 0 1 1 *", transition: "ring" } };
const ring = { apply: () => ({ state: State.Ringing, output: "rang", alarms, effects: { chime: { type: "chime" } } }) };
export default defineMachine({ name: "door", history: true, initial: State.Locked, transitions: { ring, open: { apply: () => reject("LOCKED") } } });
END

# Without a cluster
quorate version | prints '[0-9]+\.[0-9]+\.[0-9]+'
quorate completion bash | prints complete
quorate cert n0=127.0.0.1
prints 'BEGIN CERTIFICATE' <certs/n0.pem
# The findings of doctor depend on the host. Exit code 5 means that one requires action.
{ quorate doctor --name n0 --form || [[ $? == 5 ]]; } | prints 4270
background dev 4270 quorate dev door.ts
quorate execute door front ring | prints rang
stop dev

# Keys
start 0 --form
revision=$(quorate put greeting hi -w json | grep -oP '"revision": ?"\K[^"]+')
quorate cas greeting "$revision" hello
background watch hello quorate watch greeting
stop watch
quorate txn - <<<$'value("greeting") = "hello"\n\nput other 1\n\n' | prints SUCCESS
quorate explain greeting | prints n0
quorate export keys.jsonl
quorate del --prefix other | prints 1
# A pipe cannot be read twice, so it is copied to a temporary file.
cat keys.jsonl | quorate import - --if-exists overwrite
quorate get other | prints '^1$'
curl --silent --fail http://127.0.0.1:4280/ui/ | prints '<script'

# Leases and locks
lease=$(quorate lease grant 1h)
quorate lease keep-alive "$lease" --once
quorate lease timetolive "$lease"
quorate lease list | prints "$lease"
quorate lease revoke "$lease"
quorate lock report -- "$PROGRAM_NODE" --print '"fence " + process.env.QUORATE_FENCE' | prints 'fence [0-9]'
background elect . quorate elect scheduler me
stop elect

# State machines
quorate execute door front ring | prints rang
quorate wait door front --match '"ringing"'
quorate state door front | prints ringing
await_failure() {
  local listed=
  until [[ $listed == *LOCKED* ]]; do listed=$(quorate failures list); done
}
await_failure
quorate failures retry --all | prints 'retried 1'
await_failure
quorate failures discard --all | prints 'discarded 1'
quorate instances retry-all | prints "retried 0"
quorate instances retry-effect door front chime | prints unchanged
quorate instances cancel-effect door front chime
paused=$(quorate instances pause door front)
quorate instances list paused | prints front
quorate instances replace-state door front '"ringing"' --if-revision "${paused#OK }"
quorate instances resume door front
quorate history door front | prints replace-state
echo '// A new revision.' >>door.ts
quorate machines check door.ts
quorate machines reload
quorate machines status | prints door
quorate machines bundle door.ts --out door.bundle | prints wrote
quorate machines deploy door.ts | prints 'n0: active'
deployed=$(quorate machines status | awk '/^n0/ { print $NF }')
quorate machines rollback --to-files --if-hash "$deployed" | prints 'n0: active'

# Backups
echo 'a passphrase for the backup' >secret
quorate backup save - --passphrase-file secret | cat >saved.backup
cat saved.backup | quorate backup inspect - --passphrase-file secret
quorate backup get saved.backup greeting --passphrase-file secret | prints hello
quorate backup put saved.backup greeting --passphrase-file secret

# The etcd gateway
etcd --log-level error --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 &
pids[etcd]=$!
etcdctl --dial-timeout 60s --command-timeout 60s put origin from-etcd
quorate-etcd migrate --from http://127.0.0.1:2379 --finish
stop etcd
background gateway ready quorate-etcd --listen-client-urls http://127.0.0.1:2379
etcdctl --dial-timeout 60s --command-timeout 60s get origin | prints from-etcd
etcdctl --dial-timeout 60s --command-timeout 60s snapshot save etcd.snapshot
stop gateway
quorate-etcd snapshot status etcd.snapshot
quorate-etcd snapshot restore etcd.snapshot --data-dir restored.etcd
echo "data-dir: restored.etcd" >etcd.yml
background member ready quorate-etcd --config-file etcd.yml
etcd --log-level error --data-dir back.etcd --listen-peer-urls http://127.0.0.1:2480 \
  --listen-client-urls http://127.0.0.1:2479 --advertise-client-urls http://127.0.0.1:2479 &
pids[etcd]=$!
etcdctl --dial-timeout 60s --command-timeout 60s --endpoints 127.0.0.1:2479 get origin
quorate-etcd copy-back --from http://127.0.0.1:2379 --to http://127.0.0.1:2479 --allow-revision-reset
etcdctl --dial-timeout 60s --command-timeout 60s --endpoints 127.0.0.1:2479 get origin | prints from-etcd
stop etcd
stop member

# Membership
start 1 --wait-to-join
quorate member add n1 --peer-urls "$(url 1)"
start 2 --role standby --join "$(url 0)"
quorate member promote n2
start 3 --wait-to-join
quorate member replace n1 n3 --peer-urls "$(url 3)"
quorate member list | prints '^n3,'
quorate get greeting --endpoints "$(url 3)" --no-discovery | prints hello
quorate endpoint status | prints n0
{ quorate doctor || [[ $? == 5 ]]; } | prints member
quorate upgrade
quorate autopilot set --voters 3
quorate autopilot pause
quorate autopilot status | prints paused
quorate autopilot resume
quorate autopilot disable
quorate member remove n2 --allow-degraded
quorate reconfig --members "n0=$(url 0)" --allow-degraded
quorate reconfig status
{ quorate reconfig abort 2>&1 || true; } | prints 'no membership change'
quorate endpoint health

# Authentication
quorate user add alice --role admin --out alice.token
export QUORATE_TOKEN_FILE=alice.token
quorate auth enable
quorate auth status | prints enabled
quorate role add reader
quorate role grant reader read --prefix config/
quorate role show reader | prints config/
quorate role list | prints reader
quorate user add bob
quorate user grant-role bob reader
quorate user show bob | prints reader
quorate user list | prints bob
quorate token add bob --out bob.token
quorate whoami --token-file bob.token | prints bob
token=$(quorate token list bob -w json | grep -oP '"id": ?"\K[^"]+')
quorate token revoke -- "$token"
quorate user revoke-role bob reader
quorate role revoke reader read --prefix config/
quorate role delete reader
quorate user delete bob
quorate auth disable
unset QUORATE_TOKEN_FILE

# Recovery
stop n0
quorate token add alice --data-dir n0.quorate --out recovery.token
quorate rescue n0.quorate --unsafe --out - | cat >rescued.backup
background restored ready quorate start --name restored --form --restore rescued.backup --machines door.ts \
  --auto-tls --listen-url https://127.0.0.1:4270 --log-level warn
quorate get greeting --endpoints https://127.0.0.1:4270 --insecure-skip-tls-verify | prints hello
stop restored
