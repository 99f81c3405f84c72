# The cpr section of the Prometheus configuration.
rule_files:
  - alerts.yaml
scrape_configs:
  - job_name: cpr
    scrape_interval: 30s
    static_configs:
      # List the --metrics address of every worker.
      - targets: ['127.0.0.1:9464']
