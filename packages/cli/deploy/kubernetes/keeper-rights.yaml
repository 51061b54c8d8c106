# kubectl apply --filename keeper-rights.yaml: only for a keeper that may "start" or "rejoin".
# It restarts a member by deleting its pod, and keeps one off by removing a label from its node. It cannot scale anything.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: ovnha-keeper, namespace: kube-system }
rules:
  # kubectl delete watches until the pod is gone. The policy in rights.yaml limits this to the pods of ovn-central.
  - { apiGroups: [""], resources: [pods], verbs: [delete, watch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: ovnha-keeper, namespace: kube-system }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: ovnha-keeper }
subjects: [{ kind: ServiceAccount, name: ovnha, namespace: kube-system }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: ovnha-keeper }
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [get, patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: ovnha-keeper }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ovnha-keeper }
subjects: [{ kind: ServiceAccount, name: ovnha, namespace: kube-system }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: ovnha-nodes }
spec:
  matchConstraints:
    resourceRules:
      - { apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [nodes] }
  matchConditions:
    - { name: ovnha, expression: "request.userInfo.username == 'system:serviceaccount:kube-system:ovnha'" }
  variables:
    - { name: new, expression: "object.metadata.?labels.orValue({})" }
    - { name: old, expression: "oldObject.metadata.?labels.orValue({})" }
  validations:
    - expression: >-
        object.spec == oldObject.spec &&
        object.metadata.?annotations == oldObject.metadata.?annotations &&
        object.metadata.?finalizers == oldObject.metadata.?finalizers &&
        object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences &&
        variables.new.all(key, key == 'kube-ovn/role' || variables.old[?key] == variables.new[?key]) &&
        variables.old.all(key, key == 'kube-ovn/role' || key in variables.new)
      message: ovnha may change only the label kube-ovn/role
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: ovnha-nodes }
spec: { policyName: ovnha-nodes, validationActions: [Deny] }
