# kubectl patch deployment ovn-central --namespace kube-system --patch-file check-dirs.patch.yaml
# With this patch, a pod starts only if its data directory holds at least one of the member's own database files.
# Applying the patch restarts the members one at a time.
# If you replace a member's database files manually, run "ovnha accept", or delete /var/lib/ovnha/identity.json on its host.
# Expect a warning that the check cannot see /etc/origin/openvswitch. Mounting that directory would prevent the pod
# from starting on hosts where /etc is read-only, such as Talos.
# If your Kube-OVN CNI file is not named 01-kube-ovn.conflist, change both occurrences below. Otherwise it is never restored.
spec:
  template:
    spec:
      initContainers:
        - name: refill-cni
          image: registry.example/ovnha:0.7.0
          command: [/usr/local/lib/refill-cni.sh, /etc/cni/net.d/01-kube-ovn.conflist, /var/lib/ovnha/01-kube-ovn.conflist]
          securityContext: &root
            runAsUser: 0
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            # The database files belong to another user.
            capabilities: { drop: [ALL], add: [DAC_READ_SEARCH] }
          volumeMounts:
            - { name: ovnha-cni, mountPath: /etc/cni/net.d }
            - { name: ovnha-identity, mountPath: /var/lib/ovnha }
        - name: check-dirs
          image: registry.example/ovnha:0.7.0
          args: [backup, check-dirs, --profile, kube-ovn, --together, --identity, /var/lib/ovnha/identity.json, --remember]
          securityContext: *root
          # Do not set readOnly, because the check warns about directories that are not writable.
          volumeMounts:
            - { name: host-config-ovn, mountPath: /etc/origin/ovn }
            - { name: host-run-ovn, mountPath: /var/run/ovn }
            - { name: ovnha-run-openvswitch, mountPath: /var/run/openvswitch }
            - { name: ovnha-cni, mountPath: /etc/cni/net.d }
            - { name: ovnha-identity, mountPath: /var/lib/ovnha }
      # host-config-ovn and host-run-ovn are already defined by ovn-central.
      volumes:
        - { name: ovnha-run-openvswitch, hostPath: { path: /run/openvswitch, type: DirectoryOrCreate } }
        - { name: ovnha-cni, hostPath: { path: /etc/cni/net.d, type: DirectoryOrCreate } }
        - { name: ovnha-identity, hostPath: { path: /var/lib/ovnha, type: DirectoryOrCreate } }
