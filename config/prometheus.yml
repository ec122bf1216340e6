# Lets Prometheus scrape a cell and watch it. Copy alerts.yml beside this file, and list the `http` ports of your replicas. Start
# Prometheus with
#
#   prometheus --config.file=prometheus.yml

global:
  scrape_interval: 10s
  evaluation_interval: 10s

rule_files:
  - alerts.yml

scrape_configs:
  # One job for each cell. The alerts expect that its name starts with `lockservice`, as in `lockservice-paris`.
  - job_name: lockservice
    static_configs:
      - targets: [localhost:7301, localhost:7302, localhost:7303]
    # If the cell requires credentials, give Prometheus a token: see docs/running/tokens.md. With `tls.http`, set the scheme to https and name the
    # CA's certificate.
    #
    # authorization: {type: Bearer, credentials_file: prometheus-token}
    # scheme: https
    # tls_config: {ca_file: authority.pem}

# alerting:
#   alertmanagers:
#     - static_configs:
#         - targets: [localhost:9093]
