name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 20
          # The default looks for the pnpm of `packageManager`, which only npx installs, later.
          package-manager-cache: false
      - run: npm install --global npm@11
      - uses: mamba-org/setup-micromamba@v2
      # The long suite mounts small disks and installs system packages.
      - run: sudo env "PATH=$PATH" bash .ci/run
