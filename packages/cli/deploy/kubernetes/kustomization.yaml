# kubectl apply --kustomize THIS-FOLDER: exporter, keeper and backups for Kube-OVN.
# All steps: https://github.com/ovnha/ovnha/blob/main/packages/cli/deploy/README.md#without-helm
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [rights.yaml, watch.yaml, backup.yaml]
configMapGenerator:
  - name: ovnha
    namespace: kube-system
    files: [site.yaml]
    # The name stays, so that the keeper reads a changed file without a restart.
    options: { disableNameSuffixHash: true }
