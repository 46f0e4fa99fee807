# Scrapes a cluster with TLS and authentication. Paths are relative to this file.
rule_files: [alerts.yaml]

scrape_configs:
  - job_name: quorate
    # Without TLS, remove scheme and tls_config.
    # With --client-cert-auth or without authentication, add cert_file and key_file to tls_config.
    scheme: https
    tls_config:
      ca_file: ca.pem
    # The user needs no role: quorate user add prometheus --out prometheus.token
    authorization:
      credentials_file: prometheus.token
    static_configs:
      - targets: ["10.0.0.1:4280", "10.0.0.2:4280", "10.0.0.3:4280"]
