version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /app, /tools/bench, /tools/lint, /src/dashboards-ui]
    schedule: { interval: weekly }
    groups:
      pulumi: { patterns: ["@pulumi/*"] }
      others: { patterns: ["*"], exclude-patterns: ["@pulumi/*"] }
    ignore:
      # The newest versions that @pulumi/pulumi supports.
      - { dependency-name: google-protobuf, update-types: ["version-update:semver-major"] }
      - { dependency-name: typescript, update-types: ["version-update:semver-major"] }
      # They follow the Node that runs the code.
      - { dependency-name: "@types/node", update-types: ["version-update:semver-major"] }
      # Published by mistake, and deprecated.
      - { dependency-name: "@pulumi/command", versions: [4.5.0] }
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/login]
    schedule: { interval: weekly }
  - package-ecosystem: docker
    directories: [/app, /src/dashboards-ui]
    schedule: { interval: weekly }
