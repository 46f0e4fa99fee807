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
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          # The default looks for the pnpm of `packageManager`, which only npx installs, later.
          package-manager-cache: false
      - run: npm install --global npm@11
      - run: bash .ci/run
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: gate-reports
          path: reports
