name: quorum
description: Deploys services to Kubernetes with monitoring, network policies and backups, and creates and operates the control plane
runtime:
  name: nodejs
  options:
    typescript: false
main: main.js
template:
  displayName: Services on Kubernetes with monitoring, network policies and backups
  description: quorum with its commands and tests
  quickstart: |
    Create a stack file for your cluster: npm run new -- test --from compose.yaml
    Preview its changes: npm run preview -- --stack test
    Documentation: docs/start/getting-started.md
