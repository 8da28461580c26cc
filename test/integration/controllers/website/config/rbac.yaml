apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: website-controller
rules:
  - { apiGroups: [example.com], resources: [websites], verbs: [get, list, watch, update] }
  - { apiGroups: [example.com], resources: [websites/status], verbs: [patch] }
  - { apiGroups: [apps], resources: [deployments], verbs: [get, list, watch, create, patch] }
  - { apiGroups: [""], resources: [configmaps], resourceNames: [websites], verbs: [patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: website-controller
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: website-controller }
subjects:
  - { apiGroup: rbac.authorization.k8s.io, kind: User, name: website-controller }
