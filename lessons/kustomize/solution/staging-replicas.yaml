apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../base
namespace: news-staging
patches:
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: bulletin
      spec:
        template:
          spec:
            containers:
              - name: mailer
                env:
                  - name: DRY_RUN
                    value: "true"
replicas:
  - name: bulletin
    count: 2
