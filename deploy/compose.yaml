# Three nodes on one machine, for evaluation and development: `docker compose up --detach --wait`.
name: quorate

x-node: &node
  image: quorate
  pull_policy: never
  environment:
    QUORATE_INSECURE: "true"
    QUORATE_INITIAL_CLUSTER: n1=http://n1:4270,n2=http://n2:4270,n3=http://n3:4270
  restart: unless-stopped
  stop_grace_period: 15s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 512m
  # Unlike the image's health check, this one requires a quorum, so `--wait` returns when the cluster is ready. It needs no token.
  healthcheck:
    test: [CMD, quorate-pod, healthy]
    interval: 5s
    timeout: 10s
    start_period: 30s

# Each node's name defaults to its host name.
services:
  n1:
    <<: *node
    hostname: n1
    volumes: ["n1:/data"]
    ports: ["127.0.0.1:4270:4270", "127.0.0.1:4280:4280"]
  n2:
    <<: *node
    hostname: n2
    volumes: ["n2:/data"]
    ports: ["127.0.0.1:4271:4270", "127.0.0.1:4281:4280"]
  n3:
    <<: *node
    hostname: n3
    volumes: ["n3:/data"]
    ports: ["127.0.0.1:4272:4270", "127.0.0.1:4282:4280"]

volumes:
  n1:
  n2:
  n3:
