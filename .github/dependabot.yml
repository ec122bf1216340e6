# One pull request a month for each ecosystem. Dependabot does not see the tools in .ci/tools, the console's copies of its libraries,
# or the base of the image.
version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /docs/examples/micronaut, /docs/examples/quarkus]
    schedule: {interval: monthly}
    commit-message: {prefix: build}
    groups:
      # A new major version gets a pull request of its own.
      java: {update-types: [minor, patch]}
    # This module tests Spring Boot 3.5, with the libraries that it chooses.
    exclude-paths: [lockservice-client/spring-boot-starter/boot-3/**]
    ignore:
      - dependency-name: io.lockservice:*
      # MapDB needs classes that the latest milestone has removed.
      - dependency-name: org.mapdb:elsa
      # Kafka 4 does not use ZooKeeper.
      - dependency-name: org.apache.kafka:*
        update-types: ['version-update:semver-major']

  - package-ecosystem: npm
    directory: /lockservice-client/node
    schedule: {interval: monthly}
    commit-message: {prefix: build}
    groups:
      node: {patterns: ['*']}
    ignore:
      # The types describe the oldest supported Node, and typescript-eslint does not support TypeScript 7.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
      - dependency-name: typescript
        update-types: ['version-update:semver-major']

  - package-ecosystem: pip
    directory: /lockservice-client/python
    schedule: {interval: monthly}
    commit-message: {prefix: build}
    # The client names the lowest setuptools that can build it.
    versioning-strategy: increase-if-necessary
    groups:
      python: {patterns: ['*']}

  - package-ecosystem: gomod
    directory: /lockservice-client/go
    schedule: {interval: monthly}
    commit-message: {prefix: build}
    groups:
      go: {patterns: ['*']}

  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
    commit-message: {prefix: ci}
    groups:
      actions: {patterns: ['*']}
