# A patch for the ConfigMap prometheus. It adds one file of rules.
# Load it with: kubectl patch configmap prometheus -n monitoring --patch-file alerts/catalog.yaml
data:
  catalog.rules.yml: |
    groups:
      - name: catalog
        rules:
          - alert: CatalogHighErrorRate
            expr: |
              sum(rate(http_requests_total{app="catalog", code=~"5.."}[1m]))
            labels:
              severity: critical
            annotations:
              summary: "{{ $value | humanizePercentage }} of the catalog's requests fail"
