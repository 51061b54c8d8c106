# Replaces disk-guard.patch.yaml where ovn-central has the containers ovn-nb and ovn-sb. Apply it server-side too.
# The container ovn-central runs no database there, but "kubectl logs" shows its log, so the guard explains itself in it.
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
        - name: ovn-nb
          env:
            - { name: BASH_ENV, value: /opt/ovnha-disk-guard/disk-guard.sh }
          volumeMounts:
            - { name: ovnha-disk-guard, mountPath: /opt/ovnha-disk-guard, readOnly: true }
        - name: ovn-sb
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
