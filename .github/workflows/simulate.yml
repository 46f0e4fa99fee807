name: simulate
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  seeds:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: replicas, flags: --seeds 20000 }
          - { name: clients, flags: --clients --seeds 2000 }
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          # The default looks for the pnpm of `packageManager`, which only npx installs, later.
          package-manager-cache: false
      - run: npm install --global npm@11
      # Every run has its own range, and a rerun repeats it. A violation prints the command that replays its seed.
      - run: npm run simulate -- ${{ matrix.flags }} --jobs "$(nproc)" --from "$((10000000 + GITHUB_RUN_NUMBER * 100000))"
