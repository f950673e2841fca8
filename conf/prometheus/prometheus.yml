# Scrapes a secured Nexus cluster. See docs/operations/monitoring.md.
# Relative paths start at this file's directory.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - nexus-alerts.yml

scrape_configs:
  # One job per cluster. The rules and the dashboard expect a name that starts with "nexus".
  - job_name: nexus
    scheme: https
    tls_config:
      ca_file: nexus-ca.crt # ca.crt from `nexus init`
    authorization:
      credentials_file: nexus-api-key # from `nexus key create prometheus --role monitor`
    static_configs:
      # The HTTP port of every node, under a host name that its certificate covers.
      - targets: [n1.example.net:9001, n2.example.net:9001, n3.example.net:9001]
