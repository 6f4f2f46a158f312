# The CLI's binaries. "make release-snapshot" builds them into dist/, and the workflow "release" publishes them.
version: 2
project_name: sekali

before:
  hooks:
    - scripts/release-files

builds:
  - main: ./cmd/sekali
    env: [CGO_ENABLED=0]
    goos: [linux, darwin, windows]
    goarch: [amd64, arm64]
    flags: [-trimpath]
    ldflags: ["-s -w -X main.release=v{{ .Version }}"]
    mod_timestamp: "{{ .CommitTimestamp }}"

archives:
  - name_template: "sekali_{{ .Os }}_{{ .Arch }}" # without the version, for links to the latest release
    formats: [tar.gz]
    format_overrides:
      - { goos: windows, formats: [zip] }
    files:
      - LICENSE
      - { src: .release/THIRD_PARTY_LICENSES, strip_parent: true }
      - { src: .release/completions, dst: completions }

checksum:
  name_template: checksums.txt

# The notes are written by hand, see CONTRIBUTING.md.
changelog:
  disable: true
release:
  draft: true
  prerelease: auto
