# A paper can be marked after the candidate's token has expired, and the token cleaner would delete its Secret.
# The API server still rejects an expired token.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: keep-expired-tokens-@{ns}
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [''], apiVersions: [v1], operations: [DELETE], resources: [secrets]}
  validations:
    - expression: >-
        request.userInfo.username != 'system:serviceaccount:kube-system:token-cleaner' ||
        request.name == 'bootstrap-token-@{leaked}'
      message: Expired bootstrap tokens are kept for marking the exam.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: keep-expired-tokens-@{ns}
spec:
  policyName: keep-expired-tokens-@{ns}
  validationActions: [Deny]
