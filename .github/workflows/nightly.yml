name: Nightly certification
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
    inputs:
      seed:
        description: seed of the campaigns (a new one each night by default)
        required: false

permissions:
  contents: read

# Two nights at once would each save the bugs without those of the other.
concurrency: nightly

jobs:
  certify:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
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
      - uses: actions/cache/restore@v5
        with:
          path: |
            bugs/*.json
            bugs/*/*.json
          key: assay-bugs-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: assay-bugs-
      - run: npx --no assay certify raft --backend sim,docker --profile standard --bugs bugs --seed "$SEED" --shard ${{ matrix.part }}/4 || [ $? -le 2 ]
        env:
          SEED: ${{ inputs.seed || github.run_number }}
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: part-${{ matrix.part }}
          path: |
            results/
            !results/latest
          retention-days: 30

  verdict:
    needs: certify
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
      - run: npm ci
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
          name: certification
          path: |
            results/
            !results/latest
          retention-days: 30

  servers:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          # Some nights find etcd 3.4.23's bugs in watches, leases and membership changes. Its other bugs in src/systems/finds.md still fail the job.
          - { system: etcd, profile: quick, flags: --known .github/etcd-known-failures.json }
          - { system: raft, profile: quick } # the first command of the README
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - uses: actions/cache/restore@v5
        with:
          path: |
            bugs/*.json
            bugs/*/*.json
          key: assay-${{ matrix.system }}-bugs-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: assay-${{ matrix.system }}-bugs-
      - name: Certify ${{ matrix.system }}
        env:
          SEED: ${{ inputs.seed }}
        # A new seed each night, the same for all systems, and known from the date alone.
        run: npx --no assay certify ${{ matrix.system }} --profile ${{ matrix.profile }} --seed "${SEED:-$(date -u +%Y%m%d)}" --bugs bugs ${{ matrix.flags }}
      - if: ${{ !cancelled() }}
        uses: actions/cache/save@v5
        with:
          path: |
            bugs/*.json
            bugs/*/*.json
          key: assay-${{ matrix.system }}-bugs-${{ github.run_id }}-${{ github.run_attempt }}
      - if: ${{ !cancelled() }}
        run: cat results/latest/summary.md >> "$GITHUB_STEP_SUMMARY"
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: results-${{ matrix.system }}
          path: |
            results/
            !results/latest
          retention-days: 30
          if-no-files-found: warn

  # Tests in real time get a machine of their own.
  tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        project: [unit, simulated, program, docker]
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - name: A server for the tests of an engine behind SSH
        if: matrix.project == 'docker'
        run: sudo apt-get update -q && sudo apt-get install -q -y --no-install-recommends openssh-server
      - name: Linux programs in the simulator, libraft, debuggers, and compilers for WASI
        run: |
          sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
          sudo apt-get update -q && sudo RUNLEVEL=1 DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends etcd-server \
            libraft-dev libuv1-dev gdb delve tshark gcc-aarch64-linux-gnu libc6-dev-arm64-cross \
            clang lld wasi-libc libclang-rt-dev-wasm32
          rustup target add wasm32-wasip1
      - uses: ./.github/actions/tools
      - uses: ./.github/actions/tlc
      - run: npm run test:nightly -- --project ${{ matrix.project }}
        env:
          # A test that is skipped fails the job, unless it needs other projects' checkouts or histories, or an unreleased TLC.
          ASSAY_REQUIRE: all,-tla-checkouts,-tlc-1.8
