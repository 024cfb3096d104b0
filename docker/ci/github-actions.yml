# Copy to .github/workflows/assay.yml. Replace NAME by your system, and BUILD by the command that builds it.
# BUILD must work on a clean checkout. Join several commands with &&, and add no comment after them.
# Assay must be a dependency of your project: `npx --no` never fetches a package of that name from the registry.
# `--allow-git=all` lets npm 12 install it from a git URL. npm 11.11 and 11.12 fail with the narrower `root`.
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

env:
  LOST: >-
    The cache has no folder of bugs. Unless no night has run yet, the folder was lost, and only committed bugs are replayed.
    To restore it, unzip the artifact "bugs" of an earlier night into bugs/, and commit that.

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
      - run: npm ci --allow-git=all
      - run: BUILD
      - name: Allow the simulator its user namespaces
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - id: restore
        uses: actions/cache/restore@v5
        with:
          path: bugs/**/*.json
          key: assay-bugs-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: assay-bugs-
      - name: Say if the folder of bugs was lost
        if: steps.restore.outputs.cache-matched-key == ''
        run: |
          echo "::warning::$LOST"
          echo "**$LOST**" >> "$GITHUB_STEP_SUMMARY"
      # This fails if there is no folder. Run the workflow once by hand on the main branch, or commit bugs/.
      - run: npx --no assay replay bugs

  # Hunts, and lists which of the pull request's changes ran. It only reads the folder of bugs.
  change:
    needs: replay
    if: ${{ !cancelled() && github.event_name == 'pull_request' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      # GitHub checks out a merge, whose first parent is the main branch.
      - uses: actions/checkout@v6
        with:
          fetch-depth: 2
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
      - run: npm ci --allow-git=all
      - run: BUILD
      - name: Allow the simulator its user namespaces
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - uses: actions/cache/restore@v5
        with:
          path: bugs/**/*.json
          key: assay-bugs-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: assay-bugs-
      - name: Hunt, and look for each new bug on the main branch too
        run: |
          npx --no assay hunt NAME --backend sim --bugs bugs --budget 5m --changed-since HEAD^ --seed "$GITHUB_RUN_NUMBER" || verdict=$?
          cat results/latest/summary.md >> "$GITHUB_STEP_SUMMARY" || true
          [ "${verdict:-0}" = 1 ] || exit "${verdict:-0}"
          git checkout --quiet --force HEAD^
          # A stale build would make the change's own bug look old.
          git clean -dffxq --exclude=/bugs --exclude=/results --exclude=node_modules
          (BUILD) || exit 1
          npx --no assay replay results/latest --on-base --results results/base
          echo '**The main branch has these bugs too, so they do not fail the job.**' >> "$GITHUB_STEP_SUMMARY"
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: change
          path: |
            results/
            !results/latest
            !results/base/latest
          retention-days: 30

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
      - run: npm ci --allow-git=all
      - run: BUILD
      - name: Allow the simulator its user namespaces
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - uses: actions/cache/restore@v5
        with:
          path: bugs/**/*.json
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
      # This comes first, so that the folder is published whichever step fails.
      - id: restore
        uses: actions/cache/restore@v5
        with:
          path: bugs/**/*.json
          key: assay-bugs-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: assay-bugs-
      - name: Say if the folder of bugs was lost
        if: steps.restore.outputs.cache-matched-key == ''
        run: |
          echo "::warning::$LOST"
          echo "**$LOST**" >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
      - run: npm ci --allow-git=all
      - uses: actions/download-artifact@v8
        with:
          pattern: part-*
          path: parts
      - id: merge
        run: |
          before=$(cksum bugs/nights.json 2>&1 || true)
          npx --no assay merge parts --bugs bugs || verdict=$?
          [ "$(cksum bugs/nights.json 2>&1)" = "$before" ] || echo merged=true >> "$GITHUB_OUTPUT"
          exit "${verdict:-0}"
      # The newest cache wins, so only a night of the main branch that has updated the folder may save one.
      - if: ${{ !cancelled() && steps.merge.outputs.merged == 'true' && (github.event_name == 'schedule' || github.ref_name == github.event.repository.default_branch) }}
        uses: actions/cache/save@v5
        with:
          path: bugs/**/*.json
          key: assay-bugs-${{ github.run_id }}-${{ github.run_attempt }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: bugs
          path: bugs/
          overwrite: true
      - if: ${{ !cancelled() && steps.merge.outputs.merged == 'true' }}
        run: BUILD
      - name: Summary, list and archives
        if: ${{ !cancelled() && steps.merge.outputs.merged == 'true' }}
        run: |
          cat results/latest/summary.md >> "$GITHUB_STEP_SUMMARY"
          npx --no assay serve --static
          sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
          npx --no assay replay bugs --pack results/archives --results "$RUNNER_TEMP/replays" || true # the merge has given the verdict
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: night
          path: |
            results/
            !results/latest
          retention-days: 30
