#!/bin/bash
# Kubernetes on a machine apart: kubernetes.sh FOLDER PROGRAMS. What asks it finds KUBECONFIG in FOLDER/config.
set -eu
cd "$1"
export PATH=$2:/usr/sbin:/usr/bin:/sbin:/bin KUBECONFIG=$1/config

# The kubelet wants these of the kernel, which belongs to others as well: it sees them as it likes them.
mount --make-rshared /
shown() {
  echo "$2" >"seen-${1//\//-}"
  mount --bind "seen-${1//\//-}" "/proc/sys/$1"
}
shown vm/overcommit_memory 1
shown vm/panic_on_oom 0
shown kernel/panic 10
shown kernel/panic_on_oops 1
shown kernel/keys/root_maxkeys 1000000
shown kernel/keys/root_maxbytes 25000000

# The addresses that services have are those of this machine: nothing has to translate them.
hostname machine
ip link set lo up
ip address add 10.96.0.1/32 dev lo
ip address add 10.96.0.10/32 dev lo
ip link add outer type veth peer name inner
ip address add 10.1.1.1/24 dev outer
ip link set outer up
ip link set inner up
ip route add default via 10.1.1.2 dev outer
echo 1 >/proc/sys/net/ipv4/ip_forward
printf '127.0.0.1 localhost\n10.1.1.1 machine\n' >hosts
printf 'nameserver 10.96.0.10\nsearch default.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5\n' >names
mount --bind hosts /etc/hosts
mount --bind names /etc/resolv.conf

mkdir -p logs networks kubelet
openssl genrsa -out accounts.key 2048 2>/dev/null
echo 'secret,admin,1,"system:masters"' >tokens
cat >config <<END_OF_FILE
apiVersion: v1
kind: Config
clusters: [{ name: here, cluster: { server: "https://10.96.0.1:443", insecure-skip-tls-verify: true } }]
users: [{ name: admin, user: { token: secret } }]
contexts: [{ name: here, context: { cluster: here, user: admin } }]
current-context: here
END_OF_FILE

etcd --data-dir etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 \
  --listen-peer-urls http://127.0.0.1:2380 --unsafe-no-fsync >logs/etcd 2>&1 &
kube-apiserver --etcd-servers http://127.0.0.1:2379 --service-cluster-ip-range 10.96.0.0/16 --secure-port 443 \
  --advertise-address 10.1.1.1 --cert-dir certificates --authorization-mode RBAC --token-auth-file tokens \
  --service-account-issuer https://kubernetes.default.svc --service-account-key-file accounts.key \
  --service-account-signing-key-file accounts.key --allow-privileged >logs/apiserver 2>&1 &
until kubectl get --raw /readyz >/dev/null 2>&1; do sleep 0.5; done
kube-controller-manager --kubeconfig config --service-account-private-key-file accounts.key \
  --root-ca-file certificates/apiserver.crt --leader-elect=false >logs/controllers 2>&1 &
kube-scheduler --kubeconfig config --leader-elect=false >logs/scheduler 2>&1 &

cat >names.conf <<END_OF_FILE
.:53 {
  bind 10.96.0.10
  kubernetes cluster.local {
    kubeconfig $1/config here
    ttl 5
  }
}
END_OF_FILE
coredns -conf names.conf >logs/names 2>&1 &

cat >networks/bridge.conflist <<END_OF_FILE
{ "cniVersion": "0.4.0", "name": "pods", "plugins": [{ "type": "bridge", "bridge": "pods", "isGateway": true, "hairpinMode": true,
  "ipam": { "type": "host-local", "dataDir": "$1/addresses", "ranges": [[{ "subnet": "10.244.0.0/16" }]],
  "routes": [{ "dst": "0.0.0.0/0" }] } }] }
END_OF_FILE
cat >containerd.toml <<END_OF_FILE
version = 2
root = "$1/containerd"
state = "$1/running"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[grpc]
  address = "$1/containerd.sock"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/keeper:rehearsal"
  restrict_oom_score_adj = true
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/usr/lib/cni"
    conf_dir = "$1/networks"
END_OF_FILE
containerd --config containerd.toml >logs/containerd 2>&1 &
until ctr --address "$1/containerd.sock" version >/dev/null 2>&1; do sleep 0.3; done
ctr --address "$1/containerd.sock" --namespace k8s.io images import keeper.tar
ctr --address "$1/containerd.sock" --namespace k8s.io images import image.tar

cat >kubelet.yaml <<END_OF_FILE
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
clusterDNS: [10.96.0.10]
clusterDomain: cluster.local
cgroupDriver: cgroupfs
failSwapOn: false
failCgroupV1: false
makeIPTablesUtilChains: false
containerRuntimeEndpoint: unix://$1/containerd.sock
enforceNodeAllocatable: []
localStorageCapacityIsolation: false
evictionHard: { memory.available: 10Mi }
resolvConf: $1/names
END_OF_FILE
kubelet --config kubelet.yaml --kubeconfig config --root-dir "$1/kubelet" --hostname-override machine \
  --node-ip 10.1.1.1 >logs/kubelet 2>&1 &
wait
