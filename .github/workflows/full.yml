name: full
on:
  schedule:
    - cron: "47 3 * * *"
  workflow_call:
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          # The default looks for the pnpm of `packageManager`, which only npx installs, later.
          package-manager-cache: false
      - run: npm install --global npm@11
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo env "PATH=$PATH" bash .ci/install-tools "$RUNNER_TEMP/tools"
      # Some tests mount small disks and create network namespaces.
      - run: sudo env "PATH=$PATH:$RUNNER_TEMP/tools/bin" CI=true npm run test:full
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: full-reports
          path: reports
