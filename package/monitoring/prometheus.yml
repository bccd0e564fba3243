# A Prometheus configuration that scrapes three nodes: change the addresses.
global:
  scrape_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: trijet
    static_configs:
      - targets: ["10.0.0.1:8071", "10.0.0.2:8071", "10.0.0.3:8071"]
