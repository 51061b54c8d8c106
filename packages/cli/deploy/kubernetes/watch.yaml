# The exporter and the keeper. They share a folder, so that the exporter can report the keeper's decisions.
apiVersion: apps/v1
kind: Deployment
metadata: { name: ovnha, namespace: kube-system }
spec:
  replicas: 1
  # The port and the volume of the backups can be used by only one pod.
  strategy: { type: Recreate }
  selector:
    matchLabels: { app: ovnha }
  template:
    metadata:
      labels: { app: ovnha }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "9476" }
    spec:
      serviceAccountName: ovnha
      # It must start and work while the network of the pods is down.
      hostNetwork: true
      priorityClassName: system-cluster-critical
      tolerations:
        - { operator: Exists, effect: NoSchedule, key: node-role.kubernetes.io/control-plane }
        - { operator: Exists, effect: NoSchedule, key: node.kubernetes.io/not-ready }
      affinity:
        # If possible, it does not go down together with a member.
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              preference:
                matchExpressions: [{ key: kube-ovn/role, operator: DoesNotExist }]
      # The keeper first finishes a command that runs on a member.
      terminationGracePeriodSeconds: 300
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: keeper
          image: registry.example/ovnha:0.2.0
          # Each round runs kubectl several times for each member.
          args: [keep, --interval, 20s]
          resources: &resources
            requests: { cpu: 100m, memory: 256Mi }
            limits: { memory: 1Gi }
          securityContext: &locked
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts: &mounts
            - { name: site, mountPath: /etc/ovnha, readOnly: true }
            - { name: tls, mountPath: /var/run/tls, readOnly: true }
            - { name: ssh, mountPath: /home/node/.ssh, readOnly: true }
            - { name: backups, mountPath: /var/backups/ovn, readOnly: true }
            - { name: state, mountPath: /var/lib/ovnha }
            - { name: scratch, mountPath: /tmp }
        - name: exporter
          image: registry.example/ovnha:0.2.0
          args: [metrics, --listen, "0.0.0.0:9476"]
          ports: [{ name: metrics, containerPort: 9476 }]
          livenessProbe:
            httpGet: { path: /healthz, port: metrics }
            timeoutSeconds: 10
            failureThreshold: 6
          resources: *resources
          securityContext: *locked
          volumeMounts: *mounts
      volumes:
        - { name: site, configMap: { name: ovnha } }
        - { name: tls, secret: { secretName: kube-ovn-tls, optional: true } }
        - { name: ssh, secret: { secretName: ovnha-ssh, optional: true } }
        - { name: backups, persistentVolumeClaim: { claimName: ovn-backups } }
        # On a disk, every user could rename what is in such a folder, and the keeper would refuse to work there.
        - { name: state, emptyDir: { medium: Memory, sizeLimit: 64Mi } }
        - { name: scratch, emptyDir: { sizeLimit: 4Gi } }
---
apiVersion: v1
kind: Service
metadata:
  name: ovnha
  namespace: kube-system
  labels: { app: ovnha }
spec:
  clusterIP: None
  selector: { app: ovnha }
  ports: [{ name: metrics, port: 9476, targetPort: metrics }]
