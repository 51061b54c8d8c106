# Generated from ../chart.
apiVersion: v1
kind: Service
metadata:
  name: ovnha
  namespace: "kube-system"
  labels: { app: ovnha }
spec:
  clusterIP: None
  # The metrics matter most while the keeper is not ready.
  publishNotReadyAddresses: true
  selector: { app: ovnha }
  ports: [{ name: metrics, port: 9476, targetPort: metrics }]
---
# The exporter and the keeper. They share a directory, so that the exporter can report the keeper's decisions.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ovnha
  namespace: "kube-system"
spec:
  replicas: 1
  # The port and the volume of the backups can be used by only one pod.
  strategy: { type: Recreate }
  selector:
    matchLabels: { app: ovnha }
  template:
    metadata:
      labels: { app: ovnha }
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9476"
        kubectl.kubernetes.io/default-container: keeper
    spec:
      serviceAccountName: ovnha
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
      priorityClassName: system-cluster-critical
      tolerations:
        - { operator: Exists, effect: NoSchedule, key: node-role.kubernetes.io/control-plane }
        - { operator: Exists, effect: NoSchedule, key: node-role.kubernetes.io/master }
        # Nodes get these taints while OVN is down. By default, the first one would evict the pod after five minutes.
        - { operator: Exists, key: node.kubernetes.io/not-ready }
        - { operator: Exists, key: node.kubernetes.io/network-unavailable }
      affinity:
        # If possible, it does not go down together with a member.
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 50
              preference:
                matchExpressions: [{ key: kube-ovn/role, operator: DoesNotExist }]
      # The keeper first finishes a command that runs on a member.
      terminationGracePeriodSeconds: 300
      initContainers:
        # The keeper refuses a directory that others can write to, as they often can to the top of a volume.
        - name: private-folder
          command:
            - sh
            - -c
            # A failure must not keep the keeper off; its readiness probe reports it. Under older profiles of seccomp, chmod -R fails.
            # Saved paths, and "ovnha recover" on other machines, reach the state through the link.
            - >-
              mkdir -p /volume/keeper/ovnha; ln -sfn keeper/ovnha /volume/ovnha;
              find /volume/keeper ! -type l -perm /022 -exec chmod go-w {} + || true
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
          volumeMounts: [{ name: state, mountPath: /volume }]
      containers:
        - name: keeper
          # Each round runs kubectl several times for each member.
          args: [keep, --interval, 20s]
          # A keeper that cannot save its state rebuilds nothing after a power cut.
          readinessProbe:
            exec:
              command:
                - sh
                - -ec
                - cd "$XDG_STATE_HOME/ovnha"; for each in . */; do [ ! -d "$each" ] || echo >"$each/.writable"; done
            periodSeconds: 20
            timeoutSeconds: 10
          image: "registry.example/ovnha:0.7.0"
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
              memory: 256Mi
          env:
            - name: XDG_STATE_HOME
              value: /var/lib/ovnha/keeper
            - name: OVNHA_EXPECT_CONTINUOUS_BACKUP
              value: "1"
            - name: OVNHA_PRIVATE_VOLUME
              value: /var/lib/ovnha
            - name: OVNHA_ALERT_CA_BUNDLE
              value: /var/run/alerts/ca.crt
            - name: OVNHA_ALERT_HTTPS_PROXY
              valueFrom:
                secretKeyRef:
                  key: HTTPS_PROXY
                  name: ovnha-alerts
                  optional: true
            - name: OVNHA_ALERT_HTTP_PROXY
              valueFrom:
                secretKeyRef:
                  key: HTTP_PROXY
                  name: ovnha-alerts
                  optional: true
            - name: OVNHA_ALERT_NO_PROXY
              valueFrom:
                secretKeyRef:
                  key: NO_PROXY
                  name: ovnha-alerts
                  optional: true
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: site, mountPath: /etc/ovnha, readOnly: true }
            - { name: tls, mountPath: /var/run/tls, readOnly: true }
            - { name: ssh, mountPath: /home/node/.ssh, readOnly: true }
            - { name: alerts, mountPath: /var/run/alerts, readOnly: true }
            # In an outage, the keeper saves an emergency backup here.
            - { name: backups, mountPath: /var/backups/ovn }
            - { name: state, mountPath: /var/lib/ovnha }
            - { name: scratch, mountPath: /tmp }
        - name: exporter
          args: [metrics, --listen, "0.0.0.0:9476"]
          ports: [{ name: metrics, containerPort: 9476 }]
          livenessProbe:
            httpGet: { path: /healthz, port: metrics }
            timeoutSeconds: 10
            failureThreshold: 6
          image: "registry.example/ovnha:0.7.0"
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
              memory: 256Mi
          env:
            - name: XDG_STATE_HOME
              value: /var/lib/ovnha/keeper
            - name: OVNHA_EXPECT_CONTINUOUS_BACKUP
              value: "1"
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: site, mountPath: /etc/ovnha, readOnly: true }
            - { name: tls, mountPath: /var/run/tls, readOnly: true }
            - { name: ssh, mountPath: /home/node/.ssh, readOnly: true }
            - { name: backups, mountPath: /var/backups/ovn, readOnly: true }
            - { name: state, mountPath: /var/lib/ovnha }
            - { name: scratch, mountPath: /tmp }
        # It shares the keeper's pod, so that the keeper sees its files on any kind of volume.
        - name: continuous-backup
          args: [backup, take, --follow]
          # It uses only the client ports, so it does not depend on the API server.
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
          volumeMounts:
            - { name: site, mountPath: /etc/ovnha, readOnly: true }
            - { name: tls, mountPath: /var/run/tls, readOnly: true }
            - { name: backups, mountPath: /var/backups/ovn }
            - { name: scratch, mountPath: /tmp }
      volumes:
        - { name: site, configMap: { name: "ovnha" } }
        # Mode 288 is 0440: only the pod's group can read the keys.
        - { name: tls, secret: { secretName: kube-ovn-tls, optional: true, defaultMode: 288 } }
        - { name: ssh, secret: { secretName: ovnha-ssh, optional: true, defaultMode: 288 } }
        - { name: alerts, secret: { secretName: ovnha-alerts, optional: true, items: [{ key: ca.crt, path: ca.crt }] } }
        - { name: backups, persistentVolumeClaim: { claimName: "ovn-backups" } }
        - { name: state, emptyDir: { sizeLimit: 10Gi } }
        - { name: scratch, emptyDir: { sizeLimit: 4Gi } }
