# Install this chart in the namespace of ovn-central.
# All steps: https://github.com/ovnha/ovnha/blob/main/docs/operate/install.md#kubernetes

# The image that you have built from deploy/Dockerfile. Its registry should work while OVN is down.
image: ""
# For example: [{ name: my-registry }]
imagePullSecrets: []
# Use Never for an image that you have imported on the nodes. The installation then checks that the image is there.
imagePullPolicy: IfNotPresent

# Stores the backups and the keeper's state on one node's disk, so that no storage class is needed.
hostPath:
  # The node's name. The keeper and the backup jobs run there. Prefer a node that does not run ovn-central.
  node: ""
  # The chart creates ovn-backups and ovnha-state in this directory. No boot script may clear it. Default: /var/backups/ovnha
  path: ""

# These four apply to all of the chart's pods.
nodeSelector: {}
# Added to the chart's own tolerations.
tolerations: []
# For each container. Merged over { requests: { cpu: 100m, memory: 256Mi }, limits: { memory: 1Gi } }.
resources: {}
# For example: [{ name: NODE_OPTIONS, value: --max-old-space-size=3072 }]
extraEnv: []

# Skips the checks of the cluster's nodes, storage and admission webhooks, for example if the volumes are created later.
skipPreflight: false

# The key "keeper" of the site file. Kubernetes gives the keeper only the rights that "may" needs. For example:
#   may: [start, remove-ids, rejoin, hand-over, contain, rebuild, restore]
#   evidenceSeconds: 60
#   webhook: https://alerts.example/ovn
#   alertmanager: http://10.0.0.9:9093
keeper:
  may: []

# Without hostPath.node, both volumes are claims, which must work while the pod network is down. An empty storageClass means the default one.
backups:
  # Also backs up every change as it happens. The keeper's action "restore" needs this.
  continuous: false
  # The continuous backup's disk use per database, such as 500M or 4G. Default: 1G
  continuousKeepSize: ""
  schedule: "17 2 * * *"
  keep: daily=7,weekly=4,monthly=12
  size: 20Gi
  storageClass: ""
  # A claim that you have made, in place of the chart's own.
  existingClaim: ""
  # helm install takes a backup, and fails if that fails.
  atInstall: true

# What the keeper remembers, and the files of a rebuild: six copies of each database.
state:
  # Without a claim, it is on the node's disk. It then survives a power cut, but not the pod.
  claim: true
  size: 10Gi
  storageClass: ""

# Drains of the masters wait until the databases can spare a member.
gate:
  enabled: false
  # The replicas of ovn-central.
  members: 3

exporter:
  # Needed if the first address of the nodes is one of IPv6. It then listens on both families.
  ipv6: false

# Objects for the Prometheus Operator.
prometheus:
  serviceMonitor: false
  # The text of a rule file: --set-file prometheus.rules=../cluster/alerts/ovn-cluster.rules.yaml
  rules: ""
  # The labels by which your Prometheus selects both.
  labels: {}

# A ConfigMap with a whole site.yaml. The site is then not searched, and of "keeper" above only the rights in Kubernetes count.
siteConfigMap: ""
