# kubectl patch deployment ovn-central --namespace kube-system --patch-file check-dirs.patch.yaml
# The pod starts only if its folder has the member's own file of at least one database.
# The patch restarts the members one by one.
# If you replace the files of a member by hand, delete /var/lib/ovnha/identity.json on its host.
# The check warns that it does not see /etc/origin/openvswitch: a pod that mounts it cannot start where /etc is read-only, as on Talos.
# If the CNI file of Kube-OVN has another name than 01-kube-ovn.conflist, write it twice below. With a wrong name, nothing is refilled.
spec:
  template:
    spec:
      initContainers:
        - name: refill-cni
          image: registry.example/ovnha:0.3.0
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
          image: registry.example/ovnha:0.3.0
          args: [backup, check-dirs, --profile, kube-ovn, --together, --identity, /var/lib/ovnha/identity.json, --remember]
          securityContext: *root
          # None is readOnly: the check warns about a folder that the servers could not write to.
          volumeMounts:
            - { name: host-config-ovn, mountPath: /etc/origin/ovn }
            - { name: host-run-ovn, mountPath: /var/run/ovn }
            - { name: ovnha-run-openvswitch, mountPath: /var/run/openvswitch }
            - { name: ovnha-cni, mountPath: /etc/cni/net.d }
            - { name: ovnha-identity, mountPath: /var/lib/ovnha }
      # host-config-ovn and host-run-ovn are the volumes of ovn-central itself.
      volumes:
        - { name: ovnha-run-openvswitch, hostPath: { path: /run/openvswitch, type: DirectoryOrCreate } }
        - { name: ovnha-cni, hostPath: { path: /etc/cni/net.d, type: DirectoryOrCreate } }
        - { name: ovnha-identity, hostPath: { path: /var/lib/ovnha, type: DirectoryOrCreate } }
