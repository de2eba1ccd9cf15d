name: Tools
description: Installs the programs that the build and the tests require
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: '25'
    - uses: actions/setup-node@v5
      with:
        node-version: '26'
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
