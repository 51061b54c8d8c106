# Generated from ../chart.
# kubectl apply --filename drain-gate.yaml: drains wait for the gate.
# Kubernetes has no hook before a drain, but kubectl drain, kured and Cluster API all respect disruption budgets. This budget counts
# the database pods and one more pod, which is ready only while the gate is open. A ready member is evicted only if all are ready.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: ovnha-gate, namespace: "kube-system" }
spec:
  # The number of members.
  minAvailable: 3
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchExpressions: [{ key: app, operator: In, values: [ovn-central, ovnha-gate] }]
---
# The gate stays shut until all pods are ready on the node that restarted last.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: ovnha-gate }
rules:
  - { apiGroups: [""], resources: [pods], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: ovnha-gate }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ovnha-gate }
subjects: [{ kind: ServiceAccount, name: ovnha, namespace: "kube-system" }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: ovnha-gate, namespace: "kube-system" }
spec:
  # A second pod would count as a member.
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app: ovnha-gate }
  template:
    metadata:
      labels: { app: ovnha-gate }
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
      # The keeper's node is known to have the image, which a new node may lack.
      affinity:
        podAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: ovnha }
      containers:
        - name: gate
          command: [tini, --, sleep, infinity]
          readinessProbe:
            exec:
              command: [ovnha, gate]
            periodSeconds: 30
            timeoutSeconds: 120
            failureThreshold: 1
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
          volumeMounts:
            - { name: site, mountPath: /etc/ovnha, readOnly: true }
            - { name: tls, mountPath: /var/run/tls, readOnly: true }
            - { name: ssh, mountPath: /home/node/.ssh, readOnly: true }
            - { name: scratch, mountPath: /tmp }
      volumes:
        - { name: site, configMap: { name: "ovnha" } }
        - { name: tls, secret: { secretName: kube-ovn-tls, optional: true, defaultMode: 288 } }
        - { name: ssh, secret: { secretName: ovnha-ssh, optional: true, defaultMode: 288 } }
        - { name: scratch, emptyDir: { sizeLimit: 1Gi } }
