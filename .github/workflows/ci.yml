name: CI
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
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        include:
          - { runner: ubuntu-24.04, node: 20 } # past its end of life, but the oldest that Assay supports
          - { runner: ubuntu-24.04, node: 24 }
          - { runner: ubuntu-24.04, node: latest }
          - { runner: ubuntu-24.04-arm, node: 24 }
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      # The Arm runner has no Chrome, and Ubuntu's Chromium is a snap, which cannot read the tests' files in /tmp.
      - if: runner.arch == 'ARM64'
        name: Chromium
        run: |
          npm ci --ignore-scripts
          npx --no playwright-core install --with-deps --no-shell chromium
          echo "CHROMIUM_PATH=$(node -p 'require("playwright-core").chromium.executablePath()')" >>"$GITHUB_ENV"
      - uses: ./.github/actions/tools
      - uses: ./.github/actions/tlc
      - run: .ci/run
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: results-${{ matrix.runner }}-node-${{ matrix.node }}
          path: |
            results/
            !results/latest
          if-no-files-found: ignore
