version: 2
updates:
  - package-ecosystem: gomod
    directories: ["/", "/middleware/sekaliotel", "/middleware/sekaliprom", "/examples/*", "/internal/testing/*", "/tools"]
    schedule: { interval: weekly }
    groups:
      go: { patterns: ["*"] } # one pull request, tested together
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
  - package-ecosystem: docker-compose
    directory: /
    schedule: { interval: monthly }
