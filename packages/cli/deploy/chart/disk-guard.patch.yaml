# The chart's change to the Deployment ovn-central. It does nothing while the ConfigMap ovnha-disk-guard is missing.
# Apply it server-side, which appends the variable. "kubectl ko nb restore" looks for NODE_IPS at its original position.
apiVersion: apps/v1
kind: Deployment
metadata: { name: ovn-central }
spec:
  template:
    spec:
      containers:
        - name: ovn-central
          env:
            - { name: BASH_ENV, value: /opt/ovnha-disk-guard/disk-guard.sh }
          volumeMounts:
            - { name: ovnha-disk-guard, mountPath: /opt/ovnha-disk-guard, readOnly: true }
      volumes:
        - name: ovnha-disk-guard
          projected:
            sources:
              - configMap: { name: ovnha-disk-guard, optional: true }
              - configMap: { name: ovnha-disk-guard-record, optional: true }
