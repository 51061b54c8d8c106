# Install this chart in the namespace of ovn-central.
# All steps: https://github.com/ovnha/ovnha/blob/main/docs/operate/install.md#kubernetes

# The image that you have built from deploy/Dockerfile. Its registry should work while OVN is down.
image: ""
# For example: [{ name: my-registry }]
imagePullSecrets: []

# The key "keeper" of the site file. Kubernetes gives the keeper only the rights that "may" needs. For example:
#   may: [start, remove-ids, rejoin, hand-over, contain, rebuild]
#   evidenceSeconds: 60
#   webhook: https://alerts.example/ovn
#   alertmanager: http://10.0.0.9:9093
keeper:
  may: []

# The volumes must work without the network of the pods. An empty storageClass means the default one.
backups:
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
