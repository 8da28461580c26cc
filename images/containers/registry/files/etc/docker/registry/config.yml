# A variable such as REGISTRY_HTTP_ADDR overrides the setting with that path, here http.addr.
version: 0.1
http:
  addr: :5000
storage:
  filesystem:
    rootdirectory: /var/lib/registry
