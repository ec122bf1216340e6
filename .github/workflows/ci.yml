# Tests each change, runs the other tests each night, and publishes the site and each tag.
# docs/changing/release.md explains the variables and secrets.
name: CI

on:
  pull_request:
  push:
    branches: [main]
    tags: ['v*']
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  # The checkout belongs to the runner's user, but the container runs as root.
  GIT_CONFIG_COUNT: 1
  GIT_CONFIG_KEY_0: safe.directory
  GIT_CONFIG_VALUE_0: '*'

jobs:
  # Asks the scripts for their parts. Each part gets a job of its own.
  parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      run: ${{ steps.list.outputs.run }}
      full: ${{ steps.list.outputs.full }}
    steps:
      - &checkout
        uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: |
          for script in run full; do
            parts=$(".ci/$script" --list | jq -Rnc '[inputs]')
            echo "$script=$parts" >> "$GITHUB_OUTPUT"
          done

  test:
    needs: [parts]
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.run) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # Debian 12 with Git. The tests make namespaces, mounts and control groups.
    container: &debian
      image: buildpack-deps:bookworm-scm
      env: {LANG: C.UTF-8}
      options: --init --privileged --cgroupns=host
      volumes: [/var/lib/containers] # buildah cannot keep layers in a layer
    steps:
      # The tests build earlier releases from their commits.
      - &history
        uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
          fetch-depth: 0
      - &micromamba
        uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      - run: .ci/run ${{ matrix.part }}
      - &logs
        if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: logs-${{ github.job }}-${{ strategy.job-index }}
          path: '**/target/*-reports'
          if-no-files-found: ignore
          overwrite: true

  full:
    if: github.ref_type == 'tag' || github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    needs: [parts]
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.full) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container: *debian
    steps:
      - *history
      - *micromamba
      - run: .ci/full ${{ matrix.part }}
      - *logs

  site:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    container: *debian
    steps:
      - *checkout
      - *micromamba
      - run: docs/site/build
        env:
          MDBOOK_OUTPUT__HTML__GIT_REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
          # The site's path, where the page for a 404 finds its style. With a domain of its own, this is /.
          MDBOOK_OUTPUT__HTML__SITE_URL: /${{ github.event.repository.name }}/
      - uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
        with:
          path: target/site

  publish-site:
    if: github.event_name == 'push' && github.ref == 'refs/heads/main'
    needs: [test, site]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: github-pages
    concurrency: site
    permissions:
      pages: write
      id-token: write
    steps:
      - uses: actions/deploy-pages@368f82528645a54fb793d4d04e342629a3f51346 # v5.0.1

  # Builds and tests as the README says. Windows runs the steps in PowerShell 7.
  platforms:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025, ubuntu-24.04-arm]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - *checkout
      - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880 # v6.3.0
        with:
          distribution: temurin
          java-version: 25
      - name: Install Maven 3.10
        shell: bash
        working-directory: ${{ runner.temp }}
        env: {VERSION: 3.10.3}
        run: |
          mvn -B -ntp -q dependency:copy "-Dartifact=org.apache.maven:apache-maven:$VERSION:tar.gz:bin" -DoutputDirectory=.
          tar -xf "apache-maven-$VERSION-bin.tar.gz"
          echo "$RUNNER_TEMP/apache-maven-$VERSION/bin" >> "$GITHUB_PATH"
      - run: mvn -B -ntp -q "-Dmaven.test.skip=true" install
      - name: Start a cell and take a lock
        shell: bash
        run: |
          java -jar lockservice-server/target/lockservice-server.jar &
          trap 'kill $!' EXIT
          MSYS_NO_PATHCONV=1 java -jar lockservice-client/target/lockctl.jar --timeout 120 lock /ls/local/app/nightly -- java -version
      - run: mvn -B -ntp verify
      - *logs

  # Reports a wrong tag or a missing variable without waiting for the tests.
  settings:
    if: github.ref_type == 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    environment: release
    steps:
      - *checkout
      - run: config/packages/release --check "$GITHUB_REF_NAME"
        env: &settings
          PROJECT_URL: ${{ github.server_url }}/${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
          DEBFULLNAME: ${{ vars.DEBFULLNAME }}
          DEBEMAIL: ${{ vars.DEBEMAIL }}
          BASE_IMAGE: ${{ vars.BASE_IMAGE }}
          REGISTRY: ${{ vars.REGISTRY }}
          REGISTRY_USER: ${{ vars.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
          MAVEN_CENTRAL_URL: ${{ vars.MAVEN_CENTRAL_URL }}
          MAVEN_CENTRAL_TOKEN: ${{ secrets.MAVEN_CENTRAL_TOKEN }}
          PYPI_TOKEN: ${{ secrets.PYPI_TOKEN }}
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
          SIGNING_PASSPHRASE: ${{ secrets.SIGNING_PASSPHRASE }}

  # Builds the image for arm64 on such a machine, where the test can also run it.
  arm64:
    needs: [settings]
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 60
    container: *debian
    environment: release
    steps:
      - *checkout
      - *micromamba
      - run: config/packages/release --image
        env:
          PROJECT_URL: ${{ github.server_url }}/${{ github.repository }}
          DEBFULLNAME: ${{ vars.DEBFULLNAME }}
          DEBEMAIL: ${{ vars.DEBEMAIL }}
          BASE_IMAGE: ${{ vars.BASE_IMAGE }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: arm64
          path: target/release/lockservice-image-*-arm64.tar
          if-no-files-found: error
          overwrite: true

  release:
    needs: [test, full, platforms, settings, arm64]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container: *debian
    environment: release
    permissions:
      contents: write # for the page of the release, and for the tag of the Go module
      id-token: write # for npm, which trusts this workflow instead of a stored token
    env:
      ARM64_DIRECTORY: /tmp/arm64
    steps:
      - *checkout
      - *micromamba
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: arm64
          path: ${{ env.ARM64_DIRECTORY }}
      - run: config/packages/release "$GITHUB_REF_NAME"
        env: *settings
