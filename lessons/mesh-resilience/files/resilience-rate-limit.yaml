apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata:
  name: catalog-rate-limit
  namespace: shop-resilience
spec:
  workloadSelector:
    labels:
      app: catalog
  configPatches:
    - applyTo: HTTP_FILTER
      match:
        context: SIDECAR_INBOUND
      patch:
        operation: INSERT_BEFORE
        value:
          name: envoy.filters.http.local_ratelimit
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit
            stat_prefix: catalog
            token_bucket:
              max_tokens: 5
              tokens_per_fill: 1
              fill_interval: 10s
            # Percentages of the requests. Both default to 0.
            filter_enabled:
              default_value: { numerator: 100 }
            filter_enforced:
              default_value: { numerator: 100 }
