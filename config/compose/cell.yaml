# The cell of compose.yaml. The hosts are the names of its services, because a container gets a new address when it restarts.
cell: local
replicas:
  - {id: 1, host: replica-1, listen: 0.0.0.0, bus: 7401, http: 7301}
  - {id: 2, host: replica-2, listen: 0.0.0.0, bus: 7401, http: 7301}
  - {id: 3, host: replica-3, listen: 0.0.0.0, bus: 7401, http: 7301}
security: {mode: open}
# Otherwise a web page could point its own name at 127.0.0.1 and use the open cell.
http: {allowedHosts: [localhost]}
