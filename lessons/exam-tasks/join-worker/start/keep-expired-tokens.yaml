# A paper can be marked after the candidate's token has expired, and the token cleaner would delete its Secret.
# The API server still rejects an expired token.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: keep-expired-tokens-@{ns}
spec:
  failurePolicy: Ignore
  matchConstraints:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: kube-system}
    resourceRules:
      - {apiGroups: [''], apiVersions: [v1], operations: [DELETE], resources: [secrets]}
  matchConditions:
    - name: by-token-cleaner
      expression: request.userInfo.username == 'system:kube-controller-manager'
    - name: bootstrap-token
      expression: oldObject.type == 'bootstrap.kubernetes.io/token'
  validations:
    # Letting the leaked token expire is a way to revoke it.
    - expression: oldObject.metadata.name == 'bootstrap-token-@{leaked}'
      message: Expired bootstrap tokens are kept for marking the exam.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: keep-expired-tokens-@{ns}
spec:
  policyName: keep-expired-tokens-@{ns}
  validationActions: [Deny]
