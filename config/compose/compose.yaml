# Three Mainstay nodes on one host, with TLS, tokens and the web console. See README.md.
# The nodes share the host and its disk, so use this file for evaluation and development.
name: mainstay

x-image: &image
  image: ${MAINSTAY_IMAGE:-mainstay:0.10.0}
  read_only: true
  tmpfs: [/tmp]

x-node: &node
  <<: *image
  restart: unless-stopped
  stop_grace_period: 60s
  cap_drop: [ALL]
  environment: {MAINSTAY_CONFIG: /etc/mainstay/mainstayd.toml}
  depends_on:
    setup: {condition: service_completed_successfully}

# Only these containers can read the CA key and the admin token.
x-admin: &admin
  <<: *image
  user: "0:0"
  # The image declares /var/lib/mainstay as a volume. Without this mount, each container would leave an anonymous volume behind.
  tmpfs: [/tmp, /var/lib/mainstay]
  healthcheck: {disable: true}
  environment:
    MAINSTAY_ENDPOINTS: https://node1:7400,https://node2:7400,https://node3:7400
    MAINSTAY_CA: /admin/ca.pem
    MAINSTAY_TOKEN_FILE: /admin/token

services:
  # Creates the certificates, the admin token and the configuration files, unless they exist.
  setup:
    <<: *admin
    volumes: [admin:/admin, settings1:/settings/1, settings2:/settings/2, settings3:/settings/3]
    entrypoint:
      - sh
      - -euc
      - |
        cd /admin
        umask 077
        if [ ! -e complete ]; then
          echo "Creating a new CA and a new admin token. Clients need the new /admin/ca.pem and /admin/token."
          rm -f ./*
          mainstay certs init-ca --directory .
          mainstay certs api api --directory . --days 825 --host localhost --host 127.0.0.1 --host node1 --host node2 --host node3
          for n in 1 2 3; do mainstay certs node $$n --directory . --days 825 --host node$$n; done
          mainstay token bootstrap > bootstrap
          grep -o 'mst_.*' bootstrap > token
          sync
          touch complete
        fi
        for n in 1 2 3; do
          # ca.pem is written last, so it shows that the node's settings are complete and belong to this CA.
          if cmp -s ca.pem /settings/$$n/ca.pem; then continue; fi
          echo "Writing the settings of node $$n."
          cp api.pem api.key node-$$n.pem node-$$n.key /settings/$$n/
          mkdir -p /settings/$$n/services /settings/$$n/adapters
          cat > /settings/$$n/mainstayd.toml <<END
        [node]
        id = $$n

        [cluster]
        peers = [
          {id = 1, peer = "node1:7401", api = "node1:7400"},
          {id = 2, peer = "node2:7401", api = "node2:7400"},
          {id = 3, peer = "node3:7401", api = "node3:7400"},
        ]

        [api]
        tls_certificate = "/etc/mainstay/api.pem"
        tls_key = "/etc/mainstay/api.key"

        [auth]
        bootstrap_token_hash = "$$(grep -o 'sha256:[0-9a-f]*' bootstrap)"

        [tls]
        ca = "/etc/mainstay/ca.pem"
        certificate = "/etc/mainstay/node-$$n.pem"
        key = "/etc/mainstay/node-$$n.key"

        [services]
        directory = "/etc/mainstay/services"

        [adapters]
        directory = "/etc/mainstay/adapters"
        END
          chown -R 0:7400 /settings/$$n
          chmod -R u=rwX,g=rX,o= /settings/$$n
          sync
          install -m 644 ca.pem /settings/$$n/
        done

  node1:
    <<: *node
    ports: ["127.0.0.1:${MAINSTAY_PORT_1:-7400}:7400"]
    volumes: [data1:/var/lib/mainstay, "settings1:/etc/mainstay:ro"]

  node2:
    <<: *node
    ports: ["127.0.0.1:${MAINSTAY_PORT_2:-7401}:7400"]
    volumes: [data2:/var/lib/mainstay, "settings2:/etc/mainstay:ro"]

  node3:
    <<: *node
    ports: ["127.0.0.1:${MAINSTAY_PORT_3:-7402}:7400"]
    volumes: [data3:/var/lib/mainstay, "settings3:/etc/mainstay:ro"]

  # Runs a command with the admin token, as in `docker compose run --rm admin mainstay status`.
  admin:
    <<: *admin
    profiles: [admin]
    volumes: ["admin:/admin:ro"]
    entrypoint: [env]
    command: [mainstay, status]

  # Creates a read-only token, and writes the Prometheus configuration with the alert rules.
  prometheus-setup:
    <<: *admin
    profiles: [prometheus]
    depends_on: [node1, node2, node3]
    volumes: ["admin:/admin:ro", prometheus-settings:/settings]
    entrypoint:
      - sh
      - -euc
      - |
        cd /settings
        umask 077
        [ -s token ] || mainstay token create prometheus --role reader --deadline 2m > token
        cp /admin/ca.pem .
        mainstay metrics alerts > alerts.yml
        cat > prometheus.yml <<END
        rule_files: [alerts.yml]
        scrape_configs:
          - job_name: mainstay
            scrape_interval: 15s
            scheme: https
            tls_config: {ca_file: ca.pem}
            authorization: {credentials_file: token}
            static_configs: [{targets: ["node1:7400", "node2:7400", "node3:7400"]}]
        END
        chown -R 65534:65534 .

  prometheus:
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.5.0}
    profiles: [prometheus]
    restart: unless-stopped
    depends_on:
      prometheus-setup: {condition: service_completed_successfully}
    command: [--config.file=/settings/prometheus.yml, --storage.tsdb.path=/prometheus]
    ports: ["127.0.0.1:${PROMETHEUS_PORT:-9090}:9090"]
    volumes: ["prometheus-settings:/settings:ro", prometheus-data:/prometheus]

volumes:
  admin:
  settings1:
  settings2:
  settings3:
  data1:
  data2:
  data3:
  prometheus-settings:
  prometheus-data:
