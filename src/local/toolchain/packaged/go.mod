module quorum.dev/toolchain/packaged

go 1.27.0

// The newest releases that conda-forge has: see local/choose-release.ts.
require (
	github.com/caddyserver/caddy/v2 v2.11.2
	k8s.io/kubernetes v1.34.3
)
