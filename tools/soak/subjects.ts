// What each soak file tests, as prefixes of source paths. `a/{b,c}` stands for `a/b a/c`. The support files, fixtures and pages that a file
// uses need no entry. Code that most commands run is the subject of the journeys alone.

/** All that the package is built from, and that the sample stacks run. */
export const productCode =
  "components/ data/ policy/ src/ tools/package/ index.ts main.js package.json package-lock.json stack.schema.json Pulumi.";

const networkPolicies = "src/plan/{calls,connections}/ components/platform/{connections,network-policies}";
const enforcer = "components/platform/policy-enforcer src/local/toolchain/kube-network-policies/";
const ingress = "src/plan/ingress/ components/platform/{gateway,ingress-controller,traefik-pod}";
const traefik = `${ingress} src/local/toolchain/traefik/`;
const acme =
  "components/platform/certificate src/config/acme src/operations/deploy/{certificates,certificate-steps,dns-target,hold-orders}";
const meshRules =
  "components/mesh/ src/plan/mesh/ src/program/{traffic,service-traffic,canary} src/config/schema/{mesh,traffic}";
const istio = `${meshRules} src/program/{mesh,existing-mesh} src/local/{charts,toolchain/istio/} Pulumi.mesh.yaml`;
const workloads = "components/workload/ src/plan/services/";
const jobs = "components/jobs/ src/plan/jobs/ src/operations/jobs/ src/cli/commands/job";
const admission = "components/platform/{admission,quotas,restricted,security-baseline} src/plan/security/";
const manifests =
  "components/platform/{chart,manifests} src/plan/manifests/ src/program/{manifest,read-manifests,saved-charts}";
const diagnosis = "src/engine/diagnosis/";
const composeImport = "src/import/{compose,images,network,secrets,translate,volumes}/ data/public-images.yaml";
const init = "src/cli/{init/,commands/init} src/import/{project,stack}/";
const builds = "components/image/ src/engine/images/ src/program/{build-,built-images,command-builds} src/local/docker";
const clusterRegistry =
  "components/platform/registry src/plan/platform/registry src/{config,program}/cluster-registry src/operations/images/";
const scan = "src/operations/scan/ src/oci/image-layout src/cli/app/scan-report";
const localCluster = "src/local/{cluster,host,load-balancer,network,requirements} src/cli/commands/{local,start}";
const packaging = "tools/package/ src/cli/launch package.json";

const volumeBackups =
  "components/programs/volume-backup components/platform/{backup-pods,volume-backup} src/operations/backup/{volume-backups,volume-jobs,volume-restore}";
const dumps =
  "components/programs/databases/ components/platform/database-pods src/plan/{platform/database-dumps,images/databases}";
const drills = "components/programs/volume-drill src/operations/backup/drill-runs";
const fills = "components/programs/volume-{fill,transfer} src/operations/backup/{dump-,fill-,transfer,volume-fill}";
const secrets = "src/operations/secrets/ src/cli/commands/secret";
const passwords = "src/operations/{deploy/change-passwords,backup/stored-passwords,secrets/password-clients}";

const pulumiCli = "src/engine/pulumi-cli/ src/local/toolchain/pulumi";
const plainPulumi = "src/program/{supervisor,plain-pulumi,ignored-job-fields,run-findings,skipped-migrations}";
const gitOps = "src/operations/gitops/ src/plan/delivery/ src/cli/commands/{handover,render}";
const workflows = ".github/{workflows/reusable-,actions/} src/cli/{ci/,init/workflows}";
const compatibility = "components/compat/ src/config/{aliases,schema/editions}";

const rules = "data/rules/ src/plan/monitoring/rules/";
const prometheus = "components/monitoring/prometheus src/plan/monitoring/scrape/ src/config/schema/prometheus";
const alertmanager = "components/monitoring/alertmanager data/alertmanager/ src/config/schema/alertmanager";
const dashboards = "src/dashboards-ui/ data/dashboards/ components/monitoring/dashboards";
const serviceMap = "src/dashboards-ui/src/map/ src/plan/service-map/";

const hostSteps = "components/{control-plane,programs/hosts}/ src/plan/control-plane/steps/ src/engine/hosts/";
const layouts = "src/plan/control-plane/{balancer,layout,members}/";
const hostOperations = "src/plan/control-plane/operations/ src/operations/control-plane/";
const etcdCare =
  "components/programs/etcd-care/ src/plan/control-plane/etcd-jobs/ src/operations/backup/etcd- src/program/etcd-jobs";
const bundles = "src/cli/{bundle/,commands/bundle} src/operations/control-plane/plan-bundle";
const newServers = "src/operations/hosts/ src/plan/control-plane/{firewall,steps/}";

/** By the group and name of the file. */
const table: Readonly<Record<string, string>> = {
  "analyzers/connections": `${networkPolicies} src/local/toolchain/cyclonus/`,
  "analyzers/mesh-analysis": istio,
  "analyzers/mesh-schemas": `${meshRules} src/local/toolchain/{kube-score,kubeconform}/`,
  "analyzers/proxy-requests": meshRules,
  "analyzers/traffic-properties": meshRules,

  "apps/accepted": "src/config/schema/",
  "apps/access-and-secrets": `${admission} components/platform/{access,generated-secrets,rbac}`,
  "apps/charts": manifests,
  "apps/compose-data": `${composeImport} ${fills}`,
  "apps/conformance": `${admission} components/{workload,monitoring}/ src/local/toolchain/kube-score/`,
  "apps/diagnosis": diagnosis,
  "apps/existing": manifests,
  "apps/foreign-apps": `${workloads} ${jobs}`,
  "apps/framework-apps": `${composeImport} ${init} src/import/sources/`,
  "apps/handover": "src/engine/inventory/ src/plan/services/scaling",
  "apps/job-runs": jobs,
  "apps/known-apps": "data/known-images.yaml src/plan/images/",
  "apps/manifests": `${manifests} src/import/manifests/`,
  "apps/pod-churn": enforcer,
  "apps/pod-security": `${admission} components/platform/namespaces`,
  "apps/rolling-update": "app/ components/workload/",
  "apps/workloads": workloads,

  "data/database-dumps": dumps,
  "data/database-guards":
    "src/engine/planner/ src/plan/platform/{claims,storage-checks} components/platform/data-volume",
  "data/drill-room": drills,
  "data/given-passwords": `${passwords} ${dumps}`,
  "data/long-runs": `${volumeBackups} ${drills} components/programs/volume-progress src/operations/backup/first-backups`,
  "data/migration-dumps":
    "src/operations/{backup/migration-dumps,deploy/guard-migrations} components/platform/backup-pods",
  "data/postgres-operations": `${dumps} ${drills} ${passwords} src/operations/backup/{generated-secrets,restore-secrets,volume-restore}`,
  "data/secret-store": `${secrets} src/plan/platform/secret-store components/programs/volume-backup`,

  "deployment/argocd-handover": gitOps,
  "deployment/bucket-workflows": `${workflows} ${pulumiCli}`,
  "deployment/direct-engine": "src/engine/{direct,inventory}/",
  "deployment/environments": `${workflows} src/cli/environments/ src/operations/previews/ src/program/merge-bases`,
  "deployment/failed-jobs": `${jobs} src/program/ignored-job-fields`,
  "deployment/gitops": `${gitOps} src/local/toolchain/kustomize`,
  "deployment/killed-pulumi": `${pulumiCli} ${plainPulumi}`,
  "deployment/kubeconfigs":
    "src/system/{api-address,port-forward,proxy} src/system/kube-api/{direct-connection,kubeconfig,login,proxy-connection,web-socket}",
  "deployment/one-deployment": `${pulumiCli} ${plainPulumi} src/engine/planner/ policy/`,
  "deployment/program-kubeconfig": "src/program/{arguments,cluster}/",
  "deployment/pulumi-cli": pulumiCli,
  "deployment/real-engine-dev": `${pulumiCli} src/program/host-step-args`,
  "deployment/rebuilds": `${builds} src/operations/releases/`,
  "deployment/sequences": `src/engine/rollout/ src/operations/releases/ ${plainPulumi}`,
  "deployment/state-access": `src/program/cluster/ src/operations/access/`,
  "deployment/team-releases": `${workflows} src/operations/access/`,
  "deployment/user-resources": "src/program/user-components src/engine/pulumi-cli/",

  "install/build-secrets": builds,
  "install/buildkit": builds,
  "install/first-start": "src/cli/commands/start src/local/{local-images,toolchain/compiling}",
  "install/install": packaging,
  "install/install-start": `${packaging} ${localCluster}`,
  "install/installed-app": `${packaging} src/cli/environments/`,
  "install/laptop": "Pulumi.kind.yaml src/local/{docker-context,tool-clusters} src/system/proxy",
  "install/managed-cluster": `${init} src/plan/cluster/`,
  "install/newcomer": `${localCluster} README.md Pulumi.dev.yaml`,
  "install/plain-account": `${packaging} README.md src/local/{tools,published-tools}`,
  "install/podman": builds,
  "install/prove": "tools/prove/ test/e2e/readme.test.ts",
  "install/registry": clusterRegistry,
  "install/scan": scan,
  "install/start-on-context": "src/cli/commands/start src/plan/cluster/",
  "install/stop-start": localCluster,
  "install/supply-chain": "src/operations/supply-chain/ components/platform/image-signatures",
  "install/tutorial": `${init} README.md`,

  "mesh/ingress": traefik,
  "mesh/ingress-certificates": `${acme} src/local/toolchain/cert-manager/`,
  "mesh/long-requests": `${meshRules} ${traefik}`,
  "mesh/mesh-app": istio,
  "mesh/mesh-forms": istio,
  "mesh/mesh-install": istio,
  "mesh/mesh-stack": `${istio} ${serviceMap}`,

  "monitoring/alertmanager-pair": alertmanager,
  "monitoring/alerts": `${alertmanager} src/cli/commands/alert`,
  "monitoring/all-dashboards": dashboards,
  "monitoring/any-app": "src/plan/monitoring/existing/ src/program/existing-monitoring components/monitoring/existing-",
  "monitoring/monitoring-tls": "components/monitoring/tls-files src/plan/monitoring/tls-checks",
  "monitoring/outages": "src/plan/exporters/ components/monitoring/exporters data/rules/",
  "monitoring/prometheus-pair": prometheus,
  "monitoring/runbooks": `docs/runbooks/ ${rules}`,
  "monitoring/service-map": serviceMap,
  "monitoring/sign-in":
    "components/monitoring/sign-in-proxy src/plan/monitoring/access-checks src/local/toolchain/oauth2-proxy/",

  "no-cluster/bare-metal": "src/plan/platform/load-balancer src/config/schema/load-balancer",
  "no-cluster/deployable": gitOps,
  "no-cluster/dump-loads": `${dumps} src/operations/backup/dump-`,
  "no-cluster/encryption": "src/plan/control-plane/hardening/",
  "no-cluster/etcd-maintenance": "components/programs/etcd-care/",
  "no-cluster/large-map": serviceMap,
  "no-cluster/log-folder": "src/local/toolchain/etcd/",
  "no-cluster/mutations": "src/config/",
  "no-cluster/package-objects": packaging,
  "no-cluster/prod-diff": "src/cli/diff/ Pulumi.prod.yaml",
  "no-cluster/provider-examples": "examples/{eks,hetzner}/ src/program/arguments/",
  "no-cluster/pulumi-host-steps": "src/engine/hosts/ src/program/host-step-args components/control-plane/",
  "no-cluster/remote-write": `${prometheus} src/config/schema/remote-stores`,
  "no-cluster/rules-failed-scrape": rules,
  "no-cluster/rules-on-platforms": rules,
  "no-cluster/scan": scan,
  "no-cluster/sops": "src/operations/gitops/",
  "no-cluster/supervisor": plainPulumi,
  "no-cluster/traefik-alerts": `${traefik} data/rules/ingress.yaml`,
  "no-cluster/traefik-annotations": traefik,
  "no-cluster/traefik-features": traefik,
  "no-cluster/traefik-load": traefik,
  "no-cluster/traefik-paths": traefik,
  "no-cluster/versioned-bucket": "components/programs/volume-backup src/operations/backup/{check-keys,key-trial}",

  "old-releases/earlier-release": `${compatibility} ${etcdCare}`,
  "old-releases/first-format": `${compatibility} src/engine/inventory/`,
  "old-releases/fork-to-package": `${compatibility} ${packaging}`,
  "old-releases/server-upgrade": `${compatibility} ${hostSteps}`,
  "old-releases/shared-server": `${compatibility} ${hostSteps} src/operations/{records,tenants}/`,
  "old-releases/upgrading": `${compatibility} components/{monitoring,platform,workload}/ data/images.yaml src/operations/records/`,

  "one-host/air-gap": bundles,
  "one-host/bundle": bundles,
  "one-host/certificates": "components/programs/hosts/ src/plan/control-plane/operations/",
  "one-host/first-archive": `${etcdCare} src/operations/backup/first-backups src/plan/control-plane/balancer/`,
  "one-host/hardening": "src/plan/control-plane/hardening/ src/config/schema/hardening",
  "one-host/kills-of-host-steps": hostSteps,
  "one-host/recover-one": `src/operations/control-plane/recover ${etcdCare}`,

  "servers/cloudnative-pg":
    "src/local/toolchain/cloudnative-pg/ src/cli/app/postgres-status src/operations/control-plane/lost-instances",
  "servers/entry-points": `${ingress} ${acme} components/platform/dns-certificates src/operations/deploy/carry-certificates src/plan/connections/auth- components/workload/host-ports src/operations/deploy/api-access src/plan/control-plane/steps/{api-limit,firewall-step} src/local/toolchain/cert-manager/`,
  "servers/first-server": `${clusterRegistry} ${scan} src/engine/images/`,
  "servers/new-server": newServers,
  "servers/one-server-pulumi": `${plainPulumi} ${clusterRegistry} components/platform/traefik-pod`,
  "servers/program-server": "src/program/{arguments/,host-step-args} examples/hetzner/",
  "servers/prove": "tools/prove/ test/e2e/server.test.ts",
  "servers/rented-servers": `${newServers} Pulumi.prod.yaml components/platform/traefik-pod`,
  "servers/three-renewals": "components/programs/hosts/",
  "servers/two-years": `${compatibility} src/operations/{access/,control-plane/move}`,

  "several-hosts/host-life": `${layouts} ${hostOperations}`,
  "several-hosts/host-loss-replace-renew": `${layouts} src/operations/control-plane/replace`,
  "several-hosts/hosts-keep-app": "src/operations/control-plane/{keep-app,stack-on-hosts}",
  "several-hosts/lasting-hosts": "src/plan/control-plane/{firewall,layout/}",
  "several-hosts/layouts": layouts,
  "several-hosts/one-and-two-hosts-lost": layouts,
  "several-hosts/recover": `src/operations/control-plane/recover ${etcdCare}`,
  "several-hosts/resize": `${layouts} src/operations/control-plane/resize`,
  "several-hosts/resize-etcd": `${layouts} src/operations/control-plane/resize`,
  "several-hosts/three-hosts": layouts,
  "several-hosts/upgrade": "src/operations/control-plane/upgrade src/local/toolchain/{kubernetes,etcd,coredns}",
  "several-hosts/year": `${layouts} ${hostOperations}`,
};

export const filesWithSubject: readonly string[] = Object.keys(table);

export function expandPrefixes(text: string): string[] {
  return text.split(" ").flatMap((word) => {
    const [, before = word, choices = "", after = ""] = /^(.*)\{(.*)\}(.*)$/.exec(word) ?? [];
    return choices.split(",").map((choice) => before + choice + after);
  });
}

/** The prefixes of the paths whose change outdates a file, besides those that it uses itself. */
export function subjectOf(group: string, name: string): string[] {
  const text = group === "journeys" ? productCode : table[`${group}/${name}`];
  return text === undefined ? [] : expandPrefixes(text);
}
