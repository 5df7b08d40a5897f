# Builds, checks and publishes a release. See docs/contributing/releasing.md.
name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
concurrency: release
env:
  NPM_REGISTRY: ${{ vars.NPM_REGISTRY || 'https://registry.npmjs.org' }}
  CONTAINER_REGISTRY: ${{ vars.CONTAINER_REGISTRY || 'ghcr.io' }}
  CONTAINER_BASE: ${{ vars.CONTAINER_BASE || 'node:22-bookworm-slim' }}

jobs:
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: scripts/release/check-version.mjs "$GITHUB_REF_NAME"

  test:
    needs: version
    uses: ./.github/workflows/ci.yml

  kernel:
    needs: version
    runs-on: ubuntu-24.04
    # The kernel needs a C library that is at least as new as this one, and Debian 12 is the oldest supported system.
    container: node:22-bookworm
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: apt-get update && apt-get install -y --no-install-recommends flex bison bc
      - run: npm ci
      - run: scripts/release/build-kernel.sh /tmp/release
      - uses: actions/upload-artifact@v6
        with:
          name: kernel
          path: /tmp/release/*.tgz
          if-no-files-found: error

  build:
    needs: kernel
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 22
          package-manager-cache: false
      - uses: actions/download-artifact@v7
        with:
          name: kernel
          path: /tmp/release
      - run: npm ci
      - run: scripts/release/pack.mjs program /tmp/release
      - run: >-
          .ci/as-root env CHAOS_DEBIAN_SNAPSHOT=1 "GITHUB_SERVER_URL=$GITHUB_SERVER_URL" "GITHUB_REPOSITORY=$GITHUB_REPOSITORY"
          scripts/release/build-images.sh /tmp/release
      # One of the two new users has user namespaces. verify.sh takes them away from the other one.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/as-root scripts/release/verify.sh /tmp/release
      - run: >-
          scripts/release/build-container.sh /tmp/release "$CONTAINER_BASE"
          --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - uses: actions/upload-artifact@v6
        with:
          name: release
          path: |
            /tmp/release/*.tgz
            /tmp/release/*.tar
          compression-level: 0

  site:
    needs: version
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # The sample reports come from real runs.
      - uses: ./.github/actions/setup
        with:
          full: 'false'
      # GitHub Pages serves a repository's site under its name.
      - run: .ci/as-root env "CHAOS_SITE_BASE=/${GITHUB_REPOSITORY#*/}/" npm run site -- /tmp/site
      - uses: actions/upload-pages-artifact@v4
        with:
          path: /tmp/site

  publish:
    needs: [test, build, site]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 22
          package-manager-cache: false
          registry-url: ${{ env.NPM_REGISTRY }}
      - uses: actions/download-artifact@v7
        with:
          name: release
          path: /tmp/release
      - run: scripts/release/publish-sources.sh "$GITHUB_REF_NAME" /tmp/release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
      - run: scripts/release/publish-npm.mjs /tmp/release "$NPM_REGISTRY"
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
      - run: scripts/release/publish-container.sh "$GITHUB_REF_NAME" /tmp/release "$CONTAINER_REGISTRY" "$GITHUB_REPOSITORY"
        env:
          REGISTRY_USER: ${{ vars.CONTAINER_USER || github.actor }}
          REGISTRY_TOKEN: ${{ secrets.CONTAINER_TOKEN || github.token }}

  publish-site:
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: github-pages
    permissions:
      pages: write
      id-token: write
    steps:
      - uses: actions/deploy-pages@v4
