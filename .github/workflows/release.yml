# Keeps a pull request open that turns the changesets into versions and changelogs. Merging it publishes the packages.
name: release
on:
  push:
    branches: [main]
permissions:
  contents: write
  pull-requests: write
  id-token: write
concurrency: release
jobs:
  full:
    uses: ./.github/workflows/full.yml
  release:
    needs: full
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          registry-url: https://registry.npmjs.org
          # The default looks for the pnpm of `packageManager`, which only npx installs, later.
          package-manager-cache: false
      - run: bash .ci/run
      # Version 2 of the action belongs to version 3 of the Changesets CLI.
      - uses: changesets/action@v2
        with:
          github-token: ${{ secrets.GITHUB_TOKEN }}
          version-script: npm run -s pnpm -- run versions
          publish-script: npm run -s pnpm -- run release
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
