# A cell of three containers on one machine, for trying lockservice. docs/running/containers.md shows how to start, secure and restore it.
x-replica: &replica
  image: lockservice
  # Never pull the image, because this name may belong to someone else in a public registry.
  pull_policy: never
  environment:
    JDK_JAVA_OPTIONS: -Xmx256m
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]

services:
  replica-1:
    <<: *replica
    command: --config /etc/lockservice/cell.yaml --replica 1 --data /var/lib/lockservice/data
    ports: ['127.0.0.1:7301:7301']
    volumes: ['.:/etc/lockservice:ro', 'data-1:/var/lib/lockservice']
  replica-2:
    <<: *replica
    command: --config /etc/lockservice/cell.yaml --replica 2 --data /var/lib/lockservice/data
    ports: ['127.0.0.1:7302:7301']
    volumes: ['.:/etc/lockservice:ro', 'data-2:/var/lib/lockservice']
  replica-3:
    <<: *replica
    command: --config /etc/lockservice/cell.yaml --replica 3 --data /var/lib/lockservice/data
    ports: ['127.0.0.1:7303:7301']
    volumes: ['.:/etc/lockservice:ro', 'data-3:/var/lib/lockservice']

volumes:
  data-1:
  data-2:
  data-3:
