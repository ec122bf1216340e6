# The configuration for compose.yaml. The hosts are Compose service names, because a container gets a new IP address when it restarts.
cell: local
replicas:
  - {id: 1, host: replica-1, listen: 0.0.0.0, bus: 7401, http: 7301}
  - {id: 2, host: replica-2, listen: 0.0.0.0, bus: 7401, http: 7301}
  - {id: 3, host: replica-3, listen: 0.0.0.0, bus: 7401, http: 7301}
security: {mode: open}
# Prevents DNS rebinding: a web page could otherwise resolve its own host name to 127.0.0.1 and access this unauthenticated cell.
http: {allowedHosts: [localhost]}
