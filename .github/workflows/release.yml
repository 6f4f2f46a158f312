name: release
on:
  push:
    # Only the tags of the main module: no pattern here matches middleware/sekaliprom/v0.1.0.
    tags: ["v[0-9]+.[0-9]+.[0-9]+", "v[0-9]+.[0-9]+.[0-9]+-*"]

permissions: { contents: read }

jobs:
  cli:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions: { contents: write }
    steps:
      - uses: actions/checkout@v5
        with: { fetch-depth: 0 }
      - uses: actions/setup-go@v6
        with: { go-version: "1.27", check-latest: true, cache: false }
      - uses: goreleaser/goreleaser-action@v6
        with: { version: v2.20.7, args: release --clean }
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
          GORELEASER_CURRENT_TAG: ${{ github.ref_name }} # the commit also has the tags of the plug-ins
