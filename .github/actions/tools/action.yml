name: Pinned tools
description: Installs Go, Node 24, the tools that judge formats and Debian 12's Raft libraries, in place of the runner's own versions.
runs:
  using: composite
  steps:
    - uses: mamba-org/setup-micromamba@v3
      with:
        micromamba-binary-path: ${{ runner.temp }}/micromamba-bin/micromamba
        init-shell: none
    - shell: bash
      run: |
        PATH=$RUNNER_TEMP/micromamba-bin:$PATH .ci/tools "$RUNNER_TEMP/tools"
        echo "$RUNNER_TEMP/tools/bin" >>"$GITHUB_PATH"
        echo GOTOOLCHAIN=local >>"$GITHUB_ENV"
    - shell: bash
      run: |
        .ci/go-libraries "$RUNNER_TEMP/go-libraries"
        sudo dpkg --install "$RUNNER_TEMP"/go-libraries/*.deb
