# The tests of .ci/run and of the lab, and the package. CONTRIBUTING.md says what is known of this workflow.
name: test

"on":
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  quick:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0  # tests read the earlier releases
          persist-credentials: false
      - uses: actions/setup-python@v6  # the one in .python-version
      - uses: mamba-org/setup-micromamba@v2  # which installs actionlint for the linters
      - run: make test-quick
      - run: make dist
      - uses: actions/upload-artifact@v4
        with:
          name: spm
          path: dist/*.spm

  with-hosts:
    needs: quick
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        target: [test, test-lab]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-python@v6  # the one in .python-version
      - uses: mamba-org/setup-micromamba@v2
      - name: make ${{ matrix.target }}, as root, since it boots hosts
        env:
          TARGET: ${{ matrix.target }}
        run: |
          sudo git config --system --add safe.directory "$GITHUB_WORKSPACE"
          sudo env "PATH=$PATH" CI=true make "$TARGET"
      - name: Let the runner read the logs of failed tests
        if: failure()
        run: |
          if [ -d test/artifacts ]; then
            sudo chown -R "$(id -u)" test/artifacts
          fi
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-of-${{ matrix.target }}
          path: test/artifacts/
          if-no-files-found: ignore
