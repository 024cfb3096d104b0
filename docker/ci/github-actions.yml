# Copy to .github/workflows/assay.yml. Replace NAME by your system, and BUILD by the command that builds it.
# Assay must be a dependency of your project: `npx --no` never fetches a package of that name from the registry.
# The cache keeps the bugs. To accept one, commit bugs/ITS-NAME/reason.txt. GitHub drops a cache after seven days without use.
# For images and programs built for arm64, write `runs-on: ubuntu-24.04-arm`.
name: Assay
on:
  pull_request:
  workflow_dispatch:
  schedule:
    - cron: '17 2 * * *'

permissions:
  contents: read

# Two nights at once would each save the bugs without those of the other.
concurrency: assay-${{ github.ref }}

jobs:
  replay:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - run: BUILD
      - name: Allow the simulator its user namespaces
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - uses: actions/cache/restore@v5
        with:
          path: |
            bugs/*.json
            bugs/*/*.json
          key: assay-bugs-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: assay-bugs-
      - if: hashFiles('bugs/nights.json') != ''
        run: npx --no assay replay bugs

  hunt:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - run: BUILD
      - name: Allow the simulator its user namespaces
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - uses: actions/cache/restore@v5
        with:
          path: |
            bugs/*.json
            bugs/*/*.json
          key: assay-bugs-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: assay-bugs-
      # A part's verdict does not fail it: `assay merge` gives the one that counts.
      - run: npx --no assay hunt NAME --backend sim --bugs bugs --budget 30m --seed "$GITHUB_RUN_NUMBER" --shard ${{ matrix.part }}/4 || [ $? -le 2 ]
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: part-${{ matrix.part }}
          path: |
            results/
            !results/latest
          retention-days: 30

  verdict:
    needs: hunt
    if: ${{ !cancelled() && github.event_name != 'pull_request' }}
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - run: BUILD
      - name: Allow the simulator its user namespaces
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - uses: actions/cache/restore@v5
        with:
          path: |
            bugs/*.json
            bugs/*/*.json
          key: assay-bugs-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: assay-bugs-
      - uses: actions/download-artifact@v8
        with:
          pattern: part-*
          path: parts
      - run: npx --no assay merge parts --bugs bugs
      - if: ${{ !cancelled() }}
        uses: actions/cache/save@v5
        with:
          path: |
            bugs/*.json
            bugs/*/*.json
          key: assay-bugs-${{ github.run_id }}-${{ github.run_attempt }}
      - name: Summary, list and archives
        if: ${{ !cancelled() }}
        run: |
          cat results/latest/summary.md >> "$GITHUB_STEP_SUMMARY"
          npx --no assay serve --static
          npx --no assay replay bugs --pack results/archives --results "$RUNNER_TEMP/replays" || true # the merge has given the verdict
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: night
          path: |
            results/
            !results/latest
          retention-days: 30
