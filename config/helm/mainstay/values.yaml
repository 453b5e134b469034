# Values of the Mainstay chart. See "Install with Helm" in docs/kubernetes.md.

# The image that `release/make --image` builds, as pushed to your registry. Required.
image: ""
# The secrets for your registry, such as [{name: registry}].
imagePullSecrets: []

# The number of nodes. Before you change it in a running cluster, read "Add nodes" and "Remove nodes" in docs/kubernetes.md.
replicas: 3
# To lower `replicas`, list the nodes that you have removed with `mainstay member remove`, such as [4, 5].
removedNodes: []

# Each node's volume. Write the size as 20Gi or 20G. To change it later, follow "Enlarge the volumes" in docs/kubernetes.md.
storage:
  className: ""
  size: 20Gi

resources:
  requests: {cpu: "2", memory: 1Gi}
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}

# Node settings from docs/configuration.md, under the names of their environment variables. A change restarts the pods one at a time.
settings: {}

# On Kubernetes 1.35 and later, each node takes the zone of its Kubernetes node.
zones:
  # Start a pod only where the pods stay spread evenly over at least three zones. Otherwise, this is only a preference.
  required: false
  # The node priority (0 to 100) in each zone, such as {east: 100, west: 50, third: 0}. The default is 50.
  priorities: {}

# Definition files and mappings, as file name: content. The nodes load changes without a restart.
# To send alerts, add the file alerts.conf to the services. See docs/monitoring.md. For single sign-on, add sign-in.conf.
services: {}
adapters: {}
# The files of the subdirectory `actors` of the services. Adding or removing a file restarts the pods.
actors: {}

# A secret whose files appear in /etc/mainstay-credentials, such as the passwords of adapters and the credentials for backups.
credentialsSecret: ""

# More volumes for each node, such as a shared directory for a file adapter.
extraVolumes: []
extraVolumeMounts: []

# The [settings] of the backup service. Backups are on if this is not empty. See docs/backup.md.
backup: {}

restore:
  # Run the restore job instead of the nodes. The job refuses a volume that holds data.
  enabled: false
  # Options of `mainstay restore cluster`, such as --from. The private key is read from the secret RELEASE-recovery.
  args: []

prometheus:
  # Create a PrometheusRule and a ScrapeConfig for the Prometheus Operator. The token is read from the secret RELEASE-prometheus.
  enabled: false
  # The labels by which your Prometheus selects these resources.
  labels: {}
