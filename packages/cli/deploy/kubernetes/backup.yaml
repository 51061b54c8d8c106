# Generated from ../chart.
# Choose a storage class whose volumes work without the network of the pods.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: ovn-backups
  namespace: "kube-system"
  annotations: { helm.sh/resource-policy: keep }
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 20Gi }
---
# A backup of both databases every night. It uses the client ports.
apiVersion: batch/v1
kind: CronJob
metadata: { name: ovnha-backup, namespace: "kube-system" }
spec:
  schedule: "17 2 * * *"
  # Two at a time would only compete for the disk.
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: 3
  failedJobsHistoryLimit: 7
  jobTemplate:
    spec:
      backoffLimit: 2
      # After exit code 1, the backup exists. A retry would store and upload another one, which could displace an older one.
      podFailurePolicy:
        rules:
          - { action: FailJob, onExitCodes: { containerName: take, operator: In, values: [1] } }
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          # It must start and work while the network of the pods is down.
          hostNetwork: true
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            runAsGroup: 1000
            fsGroup: 1000
            # Otherwise each mount lets the group write to every file.
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: { type: RuntimeDefault }
          tolerations:
            - { operator: Exists, effect: NoSchedule, key: node-role.kubernetes.io/control-plane }
            - { operator: Exists, effect: NoSchedule, key: node-role.kubernetes.io/master }
            # Nodes get these taints while OVN is down. By default, the first one would evict the pod after five minutes.
            - { operator: Exists, key: node.kubernetes.io/not-ready }
            - { operator: Exists, key: node.kubernetes.io/network-unavailable }
          affinity:
            # The backup volume is on the node where the keeper runs now.
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels: { app: ovnha }
          # Rotation begins only after a new backup has passed verification.
          initContainers:
            - name: take
              args: [backup, take, --gzip, --accept, ic-failed]
              # This container has no service account token, so it must not fall back to kubectl exec.
              image: "registry.example/ovnha:0.7.0"
              imagePullPolicy: IfNotPresent
              resources:
                limits:
                  memory: 1Gi
                requests:
                  cpu: 100m
                  memory: 256Mi
              env:
                - name: OVNHA_NO_TUNNEL
                  value: "1"
              securityContext:
                readOnlyRootFilesystem: true
                allowPrivilegeEscalation: false
                capabilities: { drop: [ALL] }
              volumeMounts: &mounts
                - { name: site, mountPath: /etc/ovnha, readOnly: true }
                - { name: tls, mountPath: /var/run/tls, readOnly: true }
                - { name: backups, mountPath: /var/backups/ovn }
                - { name: scratch, mountPath: /tmp }
          containers:
            - name: rotate
              args: [backup, rotate, --keep, "daily=7,weekly=4,monthly=12", --yes]
              image: "registry.example/ovnha:0.7.0"
              imagePullPolicy: IfNotPresent
              resources:
                limits:
                  memory: 1Gi
                requests:
                  cpu: 100m
                  memory: 256Mi
              securityContext:
                readOnlyRootFilesystem: true
                allowPrivilegeEscalation: false
                capabilities: { drop: [ALL] }
              volumeMounts: *mounts
          volumes:
            - { name: site, configMap: { name: "ovnha" } }
            - { name: tls, secret: { secretName: kube-ovn-tls, optional: true, defaultMode: 288 } }
            - { name: backups, persistentVolumeClaim: { claimName: "ovn-backups" } }
            - { name: scratch, emptyDir: { sizeLimit: 4Gi } }
