# Install this chart in the same namespace as ovn-central.
# Installation guide: https://github.com/ovnha/ovnha/blob/main/docs/operate/install.md#kubernetes

# Default in a published chart: the image of its release. Otherwise, build one from deploy/Dockerfile.
# The image's registry should work while OVN is down.
image: ""
# For example: [{ name: my-registry }]
imagePullSecrets: []
# Use Never for an image that you have imported on the nodes. The installation then checks that the image is there.
imagePullPolicy: IfNotPresent

# Stores the backups and the state of the keeper (the automatic recovery service) on one node's disk. Needs no storage class.
hostPath:
  # The node's name. The keeper and the backup jobs run there. Prefer a node that does not run ovn-central.
  node: ""
  # Lets the pod move to another node when its own is drained, dies or is deleted. Requires "offsite", because the backups stay
  # behind. "node" is then only a preference, and the keeper's state is an emptyDir.
  anyNode: false
  # The chart creates ovn-backups and ovnha-state in this directory. Make sure that no boot script clears it.
  # Default: /var/backups/ovnha. On Harvester, /var is in RAM, so use /opt/ovnha.
  path: ""

# Installs even if the backups or the keeper's state are on a file system in RAM, which a reboot erases.
acceptInRam: false

# The next four settings apply to all of the chart's pods.
nodeSelector: {}
# Added to the chart's own tolerations.
tolerations: []
# For each container. Merged over { requests: { cpu: 100m, memory: 256Mi }, limits: { memory: 1Gi } }.
resources: {}
# For example: [{ name: NODE_OPTIONS, value: --max-old-space-size=3072 }]
extraEnv: []

# Skips the checks of the cluster's nodes, storage and admission webhooks, for example if the volumes are created later.
skipPreflight: false

# Automatic recovery settings, with the same keys as "keeper" in a site file. "may" lists the allowed actions, and the chart grants
# only the RBAC permissions that they need. Those of "heal" amount to root on every node. If "may" is not set, helm install allows
# "heal", which is every repair that discards nothing, and helm upgrade keeps "heal" but never adds it. With Argo CD or helm template,
# set it yourself. For example:
#   may: []   # only propose repairs
#   webhook: https://alerts.example/ovn
#   alertmanager: http://10.0.0.9:9093
keeper: {}

# Unless hostPath.node or hostPath.anyNode is set, "backups" and "state" each use a PersistentVolumeClaim. Choose storage that works while the
# pod network is down. An empty storageClass selects the default storage class.
backups:
  # Also backs up every change as it happens. The keeper restores only from this backup.
  continuous: true
  # The continuous backup's disk use per database, such as 500M or 4G. Prefer retention.sizeGiB, which replaces it.
  continuousKeepSize: ""
  # The cron schedule for full backups.
  schedule: "17 2 * * *"
  # The retention rules. See "ovnha backup rotate --help".
  keep: daily=7,weekly=4,monthly=12
  size: 20Gi
  storageClass: ""
  # The name of an existing PersistentVolumeClaim to use instead of creating one.
  existingClaim: ""
  # Takes a first backup during helm install. If the backup fails, the installation fails.
  # With hostPath, a backup is also taken whenever the pod arrives on a node that has none from the last day.
  atInstall: true

# Copies the backups to an S3-compatible store outside the cluster: s3://BUCKET/PREFIX. First create the Secret ovnha-offsite,
# with the keys AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and, except for Amazon S3, AWS_ENDPOINT_URL.
# It can also have OVNHA_S3_ADDRESSING_STYLE, HTTPS_PROXY, HTTP_PROXY and NO_PROXY, which apply only to the bucket.
offsite: ""

# How much history the continuous backup keeps of each database, such as { days: 14, sizeGiB: 4 }. Default: 1 GiB of any age.
retention: {}

# The volume for the keeper's saved state and the working files of a rebuild.
# Allow room for one copy of each database per member, plus three more: six copies for three members.
state:
  # Set to false to use an emptyDir instead of a PersistentVolumeClaim. The state then survives a power failure, but is lost
  # when the pod is deleted.
  claim: true
  size: 10Gi
  storageClass: ""

# Keeps a master with a wiped disk from creating empty databases, which kube-ovn-controller would refill before they can be restored.
# Enabling it patches the Deployment ovn-central, which restarts the members one at a time. Unless you set "enabled" to true or
# false, the guard is installed if the keeper can restore the databases. Helm's notes say why if it is not.
diskGuard: {}

# Makes "kubectl drain" of an ovn-central node wait until a database member can be stopped safely.
gate:
  enabled: false
  # Must equal the ovn-central replica count.
  members: 3

exporter:
  # Set to true if the nodes' primary addresses are IPv6. The exporter then listens on both IPv4 and IPv6.
  ipv6: false

# Objects for the Prometheus Operator.
prometheus:
  serviceMonitor: false
  # The contents of an alerting rule file: --set-file prometheus.rules=../cluster/alerts/ovn-cluster.rules.yaml
  rules: ""
  # The labels that your Prometheus uses to select the ServiceMonitor and the PrometheusRule.
  labels: {}

# The name of a ConfigMap with your own complete site file (ovnha's description of the cluster) under the key site.yaml.
# This turns off Kube-OVN discovery. The keeper then reads its settings from that file, and "keeper" above only determines
# the RBAC permissions. Put "retention" into that file, and "offsite" both there and above.
siteConfigMap: ""
