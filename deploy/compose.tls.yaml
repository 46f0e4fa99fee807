# Overlay for compose.yaml that enables TLS, using the certificate in ./certs.
x-tls: &tls
  environment:
    QUORATE_INSECURE: "false"
    QUORATE_LISTEN_URL: https://0.0.0.0:4270
    QUORATE_LISTEN_HTTP_URL: https://0.0.0.0:4280
    QUORATE_INITIAL_CLUSTER: n1=https://n1:4270,n2=https://n2:4270,n3=https://n3:4270
    QUORATE_CERT_FILE: &cert /certificates/quorate.pem
    QUORATE_KEY_FILE: &key /certificates/quorate.key
    QUORATE_TRUSTED_CA_FILE: &authority /certificates/ca.pem
    # For the CLI inside the containers.
    QUORATE_CERT: *cert
    QUORATE_KEY: *key
    QUORATE_CACERT: *authority
  volumes: ["./certs:/certificates:ro"]

services:
  n1: *tls
  n2: *tls
  n3: *tls
