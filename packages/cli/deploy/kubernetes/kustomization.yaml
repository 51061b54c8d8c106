# kubectl apply --kustomize THIS-DIRECTORY: installs the exporter, keeper and backups for Kube-OVN.
# Instructions: https://github.com/ovnha/ovnha/blob/main/packages/cli/deploy/README.md#without-helm
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [rights.yaml, watch.yaml, backup.yaml]
configMapGenerator:
  - name: ovnha
    namespace: kube-system
    files: [site.yaml]
    # Keep the name fixed, so that the keeper picks up site file changes without a restart.
    options: { disableNameSuffixHash: true }
