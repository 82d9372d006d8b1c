// The modules that releases have published, and where their exports are declared today. Each comment lists the import paths, below
// the package's name, that export the names after it. A name that occurs twice has a suffix from `$` on, which the build removes.
// Add no path and no name: new exports belong in components/index.ts.

// control-plane/archive-store
export { type ArchiveStoreParts, ArchiveVolume, type ArchiveVolumeArgs } from "../control-plane/archive-store.ts";

// control-plane/care-job
export { etcdJobDirectory as careFolder, createEtcdJob as careJob, type EtcdJob as CareJob, type EtcdJobArgs as CareJobArgs, etcdJobPaths as carePaths } from "../control-plane/etcd-job.ts";

// control-plane/control-plane
export { type BastionArgs, type ClusterAccess, ControlPlane, type ControlPlaneArgs, type ControlPlaneSummary, type ExistingControlPlaneArgs, type KubeadmControlPlaneArgs, type SshArgs } from "../control-plane/control-plane.ts";

// control-plane/etcd-backup
export { backupFiles, EtcdBackup, type EtcdBackupArgs } from "../control-plane/etcd-backup.ts";

// control-plane/etcd-maintenance
export { EtcdMaintenance, type EtcdMaintenanceArgs, maintenanceFiles } from "../control-plane/etcd-maintenance.ts";

// control-plane/restore-drill
export { drillFiles, RestoreDrill, type RestoreDrillArgs } from "../control-plane/restore-drill.ts";

// earlier/earlier-control-plane plan/control-plane/balancer plan/control-plane/encryption plan/control-plane/init-step plan/control-plane/member-lines plan/control-plane/network
export { balancerNames, certificateLines, kubeletLines, networkCommands } from "./removed-control-plane.ts";
export { type EncryptionStep, encryptionSteps } from "./control-plane.ts";

// earlier/earlier-log-collector monitoring/log-collector
export { collectorContainer } from "./resources.ts";

// earlier/earlier-names plan/connections/platform-parts plan/monitoring/log-fields plan/platform/security-checks plan/pod/merge workload/service
export { platformParts, type SecuritySurroundings } from "./stack-inputs.ts";
export { streamLabels as lokiLabels } from "../../src/plan/monitoring/logs/log-fields.ts";
export { isPlainMapping as isMapping } from "../../src/plan/objects/merge.ts";
export { mainPortName as portName } from "../../src/plan/services/ports.ts";

// earlier/earlier-parts plan/connections/mesh-connections plan/connections/monitoring-parts plan/connections/platform-parts plan/mesh/mesh-parts plan/monitoring/images plan/monitoring/part-defaults plan/platform/cluster-ui plan/platform/registry plan/workload/ingress
export { monitoringParts } from "./stack-inputs.ts";
export { alertmanager, controllerAdminPort, eventCollector, gateway, grafana, headlamp, headlampPort, kiali, kialiPort, kubeStateMetrics, logAgent, loki, monitoringPorts, nodeExporter, partDefaults, prometheus, registryName, registryPort, traefik, zipkin } from "./catalog.ts";

// earlier/earlier-services plan/workload/left-out-services
export { skippedJobs as jobsLeftOut, skippedServices as servicesLeftOut } from "../../src/plan/features/skipped-services.ts";

// earlier/earlier-workloads plan/additions/images plan/additions/needs plan/jobs/job-rules plan/platform/generated-secrets plan/platform/volume-backup plan/workload/root-users
export { additionImages, backupRuns, type BackupSchedules, containersOf, generatorPlaces, needOfAddition, rootUsers, type WatchedJob } from "./removed-workloads.ts";

// image/app-image
export { AppImage, type AppImageArgs, type LocalNodes } from "../image/app-image.ts";

// image/app-images
export { AppImages, type AppImagesArgs } from "../image/app-images.ts";

// image/context-hash
export { type BuildInputs, contentTag, contextHash } from "../image/context-hash.ts";

// image/ignore-rules
export { ignoreRules } from "../image/ignore-rules.ts";

// jobs/job-template
export { jobSpec, makeJobParts } from "./resources.ts";
export { callScript, type JobArgs, type JobParts, podsOf } from "../jobs/job-template.ts";

// jobs/jobs
export { Jobs, type JobsArgs, type JobSettings } from "../jobs/jobs.ts";

// jobs/one-off-job
export { OneOffJob } from "../jobs/one-off-job.ts";

// jobs/scheduled-job
export { ScheduledJob, type ScheduledJobArgs } from "../jobs/scheduled-job.ts";

// mesh/edge-gateway
export { EdgeGateway, type EdgeGatewayArgs } from "../mesh/edge-gateway.ts";

// mesh/istio
export { type GatewayPodsArgs, type IngressGatewayArgs, Istio, type IstioArgs } from "../mesh/istio.ts";

// mesh/istio-charts
export { type IstioCharts, istioChartsAt } from "../mesh/istio-charts.ts";

// mesh/kiali
export { Kiali, type KialiArgs } from "../mesh/kiali.ts";

// mesh/mesh-objects
export { meshObjects } from "../mesh/mesh-objects.ts";

// mesh/mesh-policies
export { MeshPolicies, type MeshPoliciesArgs } from "../mesh/mesh-policies.ts";

// mesh/mesh-routes
export { MeshRoutes, type MeshRoutesArgs } from "../mesh/mesh-routes.ts";

// mesh/outside-mesh
export { excludeFromMesh as leaveOutOfMesh, bypassProxy as leavePastProxy } from "../mesh/outside-mesh.ts";

// monitoring/alert-rules
export { alertRules, ownSeverities, ruleProblems, shippedRules } from "../monitoring/alert-rules.ts";

// monitoring/alertmanager
export { Alertmanager, type AlertmanagerArgs, type ReceiverArgs } from "../monitoring/alertmanager.ts";

// monitoring/alertmanager-pod
export { alertmanagerPod } from "./resources.ts";

// monitoring/dashboards
export { allDashboardProblems, grafanaDashboards, ownDashboards, shippedDashboards, shippedRunbooks } from "../monitoring/dashboards.ts";

// monitoring/dashboards-page
export { DashboardsPage, type DashboardsPageArgs } from "../monitoring/dashboards-page.ts";

// monitoring/event-collector
export { EventCollector } from "../monitoring/event-collector.ts";

// monitoring/existing-prometheus
export { ExistingPrometheus, type ExistingPrometheusArgs } from "../monitoring/existing-prometheus.ts";

// monitoring/go-memory-limit
export { goMemoryLimit } from "../monitoring/go-memory-limit.ts";

// monitoring/grafana
export { Grafana, type GrafanaArgs } from "../monitoring/grafana.ts";

// monitoring/grafana-pod
export { filesByKey, type Mounted } from "../monitoring/grafana-pod.ts";
export { grafanaPod } from "./resources.ts";

// monitoring/kube-state-metrics
export { KubeStateMetrics, type KubeStateMetricsArgs } from "../monitoring/kube-state-metrics.ts";

// monitoring/log-agent
export { LogAgent, type LogAgentArgs } from "../monitoring/log-agent.ts";

// monitoring/log-collector
export { readingAccount } from "./resources.ts";
export { collectorPod, collectorSettings, type LogCollectorArgs } from "../monitoring/log-collector.ts";

// monitoring/log-store
export { logStore } from "../monitoring/log-store.ts";

// monitoring/loki
export { Loki, type LokiArgs } from "../monitoring/loki.ts";

// monitoring/metrics-server
export { MetricsServer, type MetricsServerArgs } from "../monitoring/metrics-server.ts";

// monitoring/node-exporter
export { NodeExporter, type NodeExporterArgs } from "../monitoring/node-exporter.ts";

// monitoring/project-files
export { noSuchFile, projectFiles, projectText } from "../monitoring/project-files.ts";

// monitoring/prometheus
export { Prometheus, type PrometheusArgs } from "../monitoring/prometheus.ts";

// monitoring/public-service platform/part-pods platform/part-services
export { partService, publicService, selectingService, servicePort } from "../platform/part-services.ts";

// monitoring/scrape-grants
export { scrapeGrants } from "../monitoring/scrape-grants.ts";

// monitoring/sign-in-proxy
export { SignInProxy, type SignInProxyArgs } from "../monitoring/sign-in-proxy.ts";

// monitoring/tls-files
export { tlsVolume, webVolume } from "./resources.ts";
export { probeScheme, webConfigMap } from "../monitoring/tls-files.ts";

// monitoring/trace-gateway
export { TraceGateway, type TraceGatewayArgs } from "../monitoring/trace-gateway.ts";

// monitoring/victoria-logs
export { VictoriaLogs, type VictoriaLogsArgs } from "../monitoring/victoria-logs.ts";

// monitoring/zipkin
export { Zipkin, type ZipkinArgs } from "../monitoring/zipkin.ts";

// plan/additions/addition plan/calls/addition plan/calls/index
export { type ManifestSource as Addition, manifestLabel as additionLabel, type ManifestSources as Additions, type ManifestSourceSettings as AdditionSettings, type Container, type Labels, objectsOf, podsOf as podsOf$2, type PodTemplate, withContainers, withIngressClass, withPods } from "../../src/plan/calls/manifest-source.ts";

// plan/additions/addition-annotations
export { annotationProblems, type ControllerSettings } from "../../src/plan/manifests/manifest-annotations.ts";

// plan/additions/addition-checks
export type { ManifestContext as AdditionSurroundings } from "../../src/plan/manifests/manifest-checks.ts";

// plan/additions/addition-checks plan/additions/index
export { manifestProblems as additionProblems } from "../../src/plan/manifests/manifest-checks.ts";

// plan/additions/addition-images plan/additions/images
export { withResolvedImages as placedImages, withPullSecret } from "../../src/plan/manifests/manifest-images.ts";

// plan/additions/addition-images plan/additions/images plan/additions/index
export { imagesOfPods, mentionedRepositories } from "../../src/plan/manifests/manifest-images.ts";

// plan/additions/addition-namespaces
export { movedFromDefault } from "../../src/plan/manifests/manifest-namespaces.ts";

// plan/additions/addition-namespaces plan/additions/index
export { createdNamespaces, withOwnNamespaces, withScopes } from "../../src/plan/manifests/manifest-namespaces.ts";

// plan/additions/addition-pods plan/additions/index plan/additions/pods
export { settledPods } from "../../src/plan/manifests/manifest-pods.ts";

// plan/additions/addition-pods plan/additions/pods
export { withLabels } from "../../src/plan/manifests/manifest-pods.ts";

// plan/additions/addition-services plan/additions/index plan/additions/services
export { type ManifestService as AddedService, calledObjects, calledServices, entriesOf, isSelected, ruleBackends, servicesOf, servicesOfApiServers, type ServiceSpec, serviceSpecOf } from "../../src/plan/manifests/manifest-services.ts";

// plan/additions/addition-services plan/additions/services
export { type ManifestPort as AddedPort, calledByApiServers, type Entry } from "../../src/plan/manifests/manifest-services.ts";

// plan/additions/checks
export { additionProblems as additionProblems$2, type AdditionSurroundings as AdditionSurroundings$2 } from "./workloads.ts";

// plan/additions/exported
export { withoutServerFields } from "../../src/plan/manifests/exported.ts";

// plan/additions/foreign-references plan/additions/index
export { foreignReferenceWarnings, referredNamespace } from "../../src/plan/manifests/foreign-references.ts";

// plan/additions/index
export { settled } from "../../src/plan/manifests/settle.ts";

// plan/additions/index plan/additions/limits
export { type ContainerLimits, defaultLimits } from "../../src/plan/manifests/limits.ts";

// plan/additions/index plan/additions/manifests
export { type ManifestFile, readManifests } from "../../src/plan/manifests/manifests.ts";

// plan/additions/index plan/additions/operators
export { operatorOf, operatorsFirst } from "../../src/plan/manifests/operators.ts";

// plan/additions/index plan/additions/tokens
export { withAdmittedTokens } from "../../src/plan/manifests/tokens.ts";

// plan/additions/limits
export { withLimitsAboveRequests } from "../../src/plan/manifests/limits.ts";

// plan/additions/needs plan/workloads/addition-workloads
export { type ManifestSpec as AddedSpec, storageOf } from "../../src/plan/workloads/manifest-workloads.ts";

// plan/additions/needs plan/workloads/addition-workloads plan/workloads/index
export { manifestWorkloads as workloadsOfAddition } from "../../src/plan/workloads/manifest-workloads.ts";

// plan/additions/scraping plan/monitoring/scrape/index plan/monitoring/scrape/scraping
export { scrapedPods } from "../../src/plan/monitoring/scrape/scraping.ts";

// plan/additions/scraping plan/monitoring/scrape/scraping
export { manifestJobs as additionJobs, type ScrapedPods } from "../../src/plan/monitoring/scrape/scraping.ts";

// plan/additions/settle
export { settled as settled$2 } from "./workloads.ts";
export type { Setting } from "../../src/plan/manifests/settle.ts";

// plan/additions/tokens
export { accountOf } from "../../src/plan/manifests/tokens.ts";

// plan/additions/users
export { userFields, withKnownUsers } from "../../src/plan/manifests/users.ts";

// plan/calls/addresses plan/calls/index plan/connections/addresses plan/connections/monitoring-connections
export { anyAddress as anywhere, anyAddressAt as anywhereAt, portOf, toAddress, toUrl } from "../../src/plan/calls/addresses.ts";

// plan/calls/api-server plan/calls/index plan/connections/api-server
export { callsApiServer } from "../../src/plan/calls/api-server.ts";

// plan/calls/app-places plan/calls/index plan/platform/app-places plan/platform/namespaces
export { type AppNamespaceRole as AppPlace, appNamespaceRoles as appPlaces, inNamespaceRole as inPlace, isAppNamespaceRole as isAppPlace, namespaceRoleOf as placeOf, type PodSecurityLevel, type SecuredPods } from "../../src/plan/calls/app-namespaces.ts";

// plan/calls/call-checks plan/calls/index plan/connections/call-checks
export { callProblems, undeclared } from "../../src/plan/calls/call-checks.ts";

// plan/calls/calls plan/calls/index plan/connections/calls plan/connections/connections
export { allowedRequestsOf as askedOf, type Call, calledService, calleeOf, type RemotePeer as Elsewhere, remotePeerOf as elsewhereOf, isLimited } from "../../src/plan/calls/calls.ts";

// plan/calls/calls plan/connections/calls plan/connections/connections
export type { AllowedRequests as Asked, CallSettings } from "../../src/plan/calls/calls.ts";

// plan/calls/cluster-network plan/calls/index plan/connections/cluster-network
export { clusterNetwork, type ClusterNetwork, type NetworkSettings, within } from "../../src/plan/calls/cluster-network.ts";

// plan/calls/elsewhere-checks plan/connections/elsewhere-checks
export { remotePeerProblems as elsewhereProblems } from "../../src/plan/calls/remote-peer-checks.ts";

// plan/calls/index plan/calls/names plan/mesh/names
export { clusterDomain, type ClusterDomainParts, serviceHost } from "../../src/plan/calls/names.ts";

// plan/calls/index plan/calls/parties
export { job, service } from "../../src/plan/calls/peers.ts";

// plan/calls/index plan/calls/parties plan/connections/parties
export { manifestPeer as addition, type Connection, type DnsPods, type Endpoint, type Graph, isPeer as isParty, joinGraphs, emptyGraph as nobody, outboundOf, type OutboundSettings, outside, part, type Peer as Party, type NamespaceRole as Place, roleOfNamespace as placeNamed, podLabels, samePeer as sameParty, tcp } from "../../src/plan/calls/peers.ts";

// plan/choices/cluster-kinds plan/choices/index
export { knownApis, type PlatformName, platforms, type PolicyEnforcerName, policyEnforcers } from "../../src/plan/enums/cluster-kinds.ts";

// plan/choices/delivery-tools plan/choices/index
export { type DeliveryTool, deliveryTools } from "../../src/plan/enums/delivery-tools.ts";

// plan/choices/index plan/choices/rule-names plan/platform/rule-names
export { type RuleName, ruleNames } from "../../src/plan/enums/rule-names.ts";

// plan/choices/index plan/choices/schema-defaults plan/workload/termination
export { metallbChart, podGraceSeconds } from "../../src/plan/enums/schema-defaults.ts";

// plan/cluster/answers plan/cluster/index
export type { EndpointSlice, KubeletConfig, LiveClaim, LiveClass, LiveConfigMap, LiveDaemonSet, LiveNode, LivePod, LiveService, LiveWebhooks, Metadata, ObjectList } from "../../src/plan/cluster/answers.ts";

// plan/cluster/cluster-checks
export type { ClusterRequirements } from "../../src/plan/cluster/cluster-checks.ts";

// plan/cluster/cluster-checks plan/cluster/index
export { type ClasslessClaims, clusterProblems, clusterWarnings } from "../../src/plan/cluster/cluster-checks.ts";

// plan/cluster/differences
export type { RecordDifference } from "../../src/plan/cluster/differences.ts";

// plan/cluster/differences plan/cluster/index
export { differencesOf } from "../../src/plan/cluster/differences.ts";

// plan/cluster/dns plan/cluster/index
export { dnsServers } from "../../src/plan/cluster/dns.ts";

// plan/cluster/facts plan/cluster/index
export { apiPortsOf, ciliumSettings, classesOf, enforcerOf, hasDockerLogs, minorVersion } from "../../src/plan/cluster/facts.ts";

// plan/cluster/index plan/cluster/platforms
export { cniDirectoriesOf as cniFoldersOf, istioProfileOf, limitsCriticalPods, nodePools, platformOf } from "../../src/plan/cluster/platforms.ts";

// plan/cluster/index plan/cluster/record
export type { ClusterRecord, RecordedIstio } from "../../src/plan/cluster/record.ts";

// plan/cluster/index plan/cluster/recorded-mesh
export { istiodOf, withoutCni } from "../../src/plan/cluster/recorded-mesh.ts";

// plan/cluster/platforms
export type { PlatformSigns } from "../../src/plan/cluster/platforms.ts";

// plan/cluster/record
export type { CiliumSettings, Classes, DnsServers } from "../../src/plan/cluster/record.ts";

// plan/cluster/recorded-mesh
export { ciliumWarnings, type MeshInputs as MeshNeeds, meshProblems } from "../../src/plan/cluster/recorded-mesh.ts";

// plan/connections/addition-connections
export { manifestGraphs as additionParts } from "../../src/plan/connections/manifest-connections.ts";

// plan/connections/call-connections
export { type Callees, callsOf } from "../../src/plan/connections/call-connections.ts";

// plan/connections/challenge-connections
export { type Certified, type ChallengeInputs as ChallengeNeeds, challengeGraph as challengePart } from "../../src/plan/connections/challenge-connections.ts";

// plan/connections/challenge-connections plan/connections/index
export { challengeNamespaceRoles as challengedPlaces, solverRepository } from "../../src/plan/connections/challenge-connections.ts";

// plan/connections/client-connections
export { type Client, clientConnections, clientProblems } from "../../src/plan/connections/client-connections.ts";

// plan/connections/connections
export { type ConnectionSettings, planConnections } from "./stack-inputs.ts";
export { dnsOf, exposedTo, type JobConnections, type ServiceConnections } from "../../src/plan/connections/connections.ts";

// plan/connections/connections plan/connections/index
export { connectionIndex, type ConnectionPlan } from "../../src/plan/connections/connections.ts";

// plan/connections/connections-checks
export { connectionProblems } from "./stack-inputs.ts";
export type { ConnectionContext as ConnectionSurroundings } from "../../src/plan/connections/connections-checks.ts";

// plan/connections/datasource-connections
export { datasourceConnections, type DatasourceInputs as DatasourceNeeds } from "../../src/plan/connections/datasource-connections.ts";

// plan/connections/external-connections
export { externalConnections, type ExternalHosts, type ExternalLocation as ExternalPlace, gatewayToExternal } from "../../src/plan/connections/external-connections.ts";

// plan/connections/index
export { connectionProblems as connectionProblems$2 } from "../../src/plan/connections/connections-checks.ts";
export { planConnections as planConnections$2 } from "../../src/plan/connections/connections.ts";

// plan/connections/index plan/connections/monitoring-connections
export { receiverPorts } from "../../src/plan/connections/monitoring-connections.ts";

// plan/connections/index plan/connections/network-policies
export { type PolicyPeer as Peer, type PlannedPolicy, planNetworkPolicies, type PolicySpec } from "../../src/plan/connections/network-policies.ts";

// plan/connections/index plan/connections/platform-connections plan/connections/platform-parts
export { platformConnections } from "../../src/plan/connections/platform-connections.ts";

// plan/connections/index plan/connections/refused-calls
export { remoteCalls as callsElsewhere, type IngressPolicy, refusalOf } from "../../src/plan/connections/refused-calls.ts";

// plan/connections/index plan/connections/searches
export { searchesOf } from "../../src/plan/connections/searches.ts";

// plan/connections/index plan/connections/workload-connections
export { type ConnectablePods, connectPods, type OtherPods, type PodConnections } from "../../src/plan/connections/workload-connections.ts";

// plan/connections/mesh-connections
export { type MeshConnectionInputs as MeshConnectionNeeds, meshGraph as meshPart } from "../../src/plan/connections/mesh-connections.ts";

// plan/connections/monitoring-connections
export { type MonitoringConnections, type MonitoringNeeds, monitoringPart } from "./stack-inputs.ts";

// plan/connections/monitoring-parts
export { signInProxy } from "./catalog.ts";
export { type ScrapedNeeds, scrapedParts } from "./stack-inputs.ts";

// plan/connections/monitoring-parts plan/monitoring/parts plan/parts/index plan/parts/monitoring-parts plan/platform/exceptions
export { parts, partsWith, type PartWith, rows } from "./catalog.ts";
export { callsByName, type ExceptedRule, type PartName, ports, serviceOf, stateSelfJob, titleOf } from "../../src/plan/catalog/monitoring-parts.ts";

// plan/connections/monitoring-parts plan/monitoring/parts plan/parts/monitoring-parts plan/platform/exceptions
export { partNames } from "../../src/plan/catalog/monitoring-parts.ts";

// plan/connections/monitoring-parts plan/monitoring/sign-in plan/parts/index plan/parts/sign-in
export { cookieSecret, type ExposedPart, exposedParts, grafanaRole, type ProxiedPart, proxiedParts, signInProxyRequests as proxyNeeds, proxyPaths, type ProxySettings, type ReachedPart, reachedParts, signInProxyConfig, type SignInSettings } from "../../src/plan/catalog/sign-in.ts";

// plan/connections/monitoring-parts plan/parts/index plan/parts/scraped-parts
export { alertmanagerPeers, coreDnsMetricsPort, nodePorts, type ScrapedPart } from "../../src/plan/catalog/scraped-parts.ts";

// plan/connections/monitoring-parts plan/parts/index plan/parts/sign-in
export { partsBehindSignIn, partsWithIngress, type ProxiedInputs as ProxiedNeeds } from "../../src/plan/catalog/sign-in.ts";

// plan/connections/parties
export { job as job$2, service as service$2 } from "./workloads.ts";

// plan/connections/platform-connections plan/connections/platform-parts
export { controllerOf, catalogGraph as tablePart } from "../../src/plan/connections/platform-connections.ts";
export type { PlatformSettings } from "./stack-inputs.ts";

// plan/connections/refused-calls
export type { RemoteCall as CallElsewhere } from "../../src/plan/connections/refused-calls.ts";

// plan/control-plane/api-server-files plan/control-plane/hardening/api-server-files
export { apiServerDirectory as apiServerFolder, apiServerVolumes, auditPolicyFile, authenticationFile, encryptionConfig } from "../../src/plan/control-plane/hardening/api-server-files.ts";

// plan/control-plane/api-server-files plan/control-plane/hardening/api-server-files plan/control-plane/hardening/index
export { encryptionDirectory as encryptionFolder, memberFileLines, oldFileLines, type Volume } from "../../src/plan/control-plane/hardening/api-server-files.ts";

// plan/control-plane/audit plan/control-plane/hardening/audit
export { auditDirectory as auditFolder, auditPolicy } from "../../src/plan/control-plane/hardening/audit.ts";

// plan/control-plane/authentication plan/control-plane/hardening/authentication
export { authenticationDocument, openPaths, serviceAccountIssuer } from "../../src/plan/control-plane/hardening/authentication.ts";

// plan/control-plane/balancer
export { balancerProblems } from "./control-plane.ts";

// plan/control-plane/balancer plan/control-plane/balancer-step plan/control-plane/balancer/balancer
export { balancerHealthPort } from "../../src/plan/control-plane/balancer/balancer.ts";

// plan/control-plane/balancer plan/control-plane/balancer-step plan/control-plane/balancer/balancer plan/control-plane/balancer/index
export { balancerImageProblems, balancerImages, balancerMetricsPort, planBalancer } from "../../src/plan/control-plane/balancer/balancer.ts";
export { balancerReferences } from "./control-plane.ts";

// plan/control-plane/balancer plan/control-plane/balancer/balancer plan/control-plane/balancer/index
export { balancerHost } from "../../src/plan/control-plane/balancer/balancer.ts";

// plan/control-plane/balancer plan/control-plane/endpoint plan/control-plane/layout/given-endpoint plan/control-plane/layout/index
export { balancerPort, givenEndpoint } from "../../src/plan/control-plane/layout/given-endpoint.ts";

// plan/control-plane/balancer plan/control-plane/layout/balancer-settings
export type { BalancedServer } from "../../src/plan/control-plane/layout/balancer-settings.ts";

// plan/control-plane/balancer plan/control-plane/layout/balancer-settings plan/control-plane/layout/index
export type { BalancerHost, BalancerPlan, BalancerSettings, OwnBalancer } from "../../src/plan/control-plane/layout/balancer-settings.ts";

// plan/control-plane/balancer-files plan/control-plane/balancer/balancer-files
export { checkScript, haproxyConfig, haproxyConfigHash, interfacePlaceholder, keepalivedConfig, kubeconfigPlaceholder } from "../../src/plan/control-plane/balancer/balancer-files.ts";

// plan/control-plane/balancer-pods
export { kubeVipManifest } from "./control-plane.ts";

// plan/control-plane/balancer-pods plan/control-plane/balancer/balancer-pods
export { haproxyManifest, keepalivedManifest } from "../../src/plan/control-plane/balancer/balancer-pods.ts";

// plan/control-plane/balancer-step
export { balancerAuthorityLines, balancerBegunLines, balancerHost as balancerHost$2, balancerRestartLines, balancerScript, noBalancerLines } from "./control-plane.ts";

// plan/control-plane/balancer-step plan/control-plane/balancer/balancer plan/control-plane/balancer/index
export { balancerProblems as balancerProblems$2 } from "../../src/plan/control-plane/balancer/balancer.ts";

// plan/control-plane/balancer-step plan/control-plane/balancer/balancer-step
export { type BalancerFile, balancerFiles } from "../../src/plan/control-plane/balancer/balancer-step.ts";

// plan/control-plane/balancer-step plan/control-plane/balancer/balancer-step plan/control-plane/balancer/index
export { balancerJoinLines, releaseScript, unusedAddressScript } from "../../src/plan/control-plane/balancer/balancer-step.ts";

// plan/control-plane/balancer/balancer-jobs plan/control-plane/balancer/index plan/control-plane/scrape-targets plan/control-plane/targets
export { balancerJob, eventsJob, withLayout } from "../../src/plan/control-plane/balancer/balancer-jobs.ts";

// plan/control-plane/balancer/balancer-jobs plan/control-plane/scrape-targets plan/control-plane/targets
export { controlPlaneLayout } from "../../src/plan/control-plane/balancer/balancer-jobs.ts";

// plan/control-plane/balancer/balancer-pods
export { kubeVipManifest as kubeVipManifest$2 } from "../../src/plan/control-plane/balancer/balancer-pods.ts";

// plan/control-plane/balancer/balancer-step plan/control-plane/balancer/index
export { balancerAuthorityLines as balancerAuthorityLines$2, balancerAfterInitLines as balancerBegunLines$2, balancerRestartLines as balancerRestartLines$2, balancerScript as balancerScript$2, noBalancerLines as noBalancerLines$2 } from "../../src/plan/control-plane/balancer/balancer-step.ts";

// plan/control-plane/bundle
export { bundleFiles } from "./control-plane.ts";

// plan/control-plane/bundle plan/control-plane/steps/bundle plan/control-plane/steps/index
export { type BundleFile, bundleMarker, bundleMemory } from "../../src/plan/control-plane/steps/bundle.ts";

// plan/control-plane/bundle-runner plan/control-plane/steps/bundle-runner
export { isRead, type NumberedScript, runnerScript } from "../../src/plan/control-plane/steps/bundle-runner.ts";

// plan/control-plane/care plan/control-plane/care/care
export { etcdJobPeer as careParty, storePort, scratchMiB as workMiB } from "../../src/plan/control-plane/etcd-jobs/etcd-jobs.ts";

// plan/control-plane/care plan/control-plane/care/care plan/control-plane/care/index
export { type ArchiveStore, type EtcdJobControlPlane as CareControlPlane, etcdJobEndpoints as careEndpoints, etcdJobImages as careImages, etcdJobNames as careNames, etcdJobRequests as careNeeds, etcdJobsOf as careOf, etcdJobGraph as carePart, etcdJobResources as careResources, etcdJobRules as careRules, type EtcdJobSettings as CareSettings, type EtcdJobName as CareTask, etcdJobTimes as careTimes, etcdJobWarnings as careWarnings, certificateServers, type EtcdBackupSettings, type EtcdMaintenanceSettings, type RestoreDrillSettings, type S3Store, withoutEtcdJobs as withoutCare } from "../../src/plan/control-plane/etcd-jobs/etcd-jobs.ts";

// plan/control-plane/care-checks plan/control-plane/care/care-checks
export type { CheckedEtcdJobs as CheckedCare } from "../../src/plan/control-plane/etcd-jobs/etcd-job-checks.ts";

// plan/control-plane/care-checks plan/control-plane/care/care-checks plan/control-plane/care/index
export { etcdJobProblems as careProblems } from "../../src/plan/control-plane/etcd-jobs/etcd-job-checks.ts";

// plan/control-plane/cluster-differences
export { compareCluster, differenceLines, fixedSettings, type HostDifference } from "../../src/plan/control-plane/cluster-differences.ts";

// plan/control-plane/cluster-report plan/control-plane/index
export { clusterLines, driftLines as clusterNews, type ControlPlaneDrift as ClusterReport, planWithLiveMembers as planBeside, controlPlaneDrift as reportCluster } from "../../src/plan/control-plane/cluster-report.ts";

// plan/control-plane/control-plane
export type { ControlPlanePlan } from "./control-plane.ts";

// plan/control-plane/control-plane plan/control-plane/hardening-summary plan/control-plane/host-steps plan/control-plane/layout/index plan/control-plane/layout/planned plan/control-plane/scrape-targets plan/control-plane/site plan/control-plane/targets
export type { Certificate, ControlPlaneLayout, ControlPlaneTarget, Hardening, PlannedHost, PlannedStep } from "../../src/plan/control-plane/layout/planned.ts";

// plan/control-plane/control-plane plan/control-plane/hardening-summary plan/control-plane/layout/index plan/control-plane/layout/planned plan/control-plane/scrape-targets plan/control-plane/site plan/control-plane/targets
export type { StepContext } from "../../src/plan/control-plane/layout/planned.ts";

// plan/control-plane/control-plane plan/control-plane/index
export { planControlPlane } from "../../src/plan/control-plane/control-plane.ts";

// plan/control-plane/control-plane-checks plan/control-plane/index
export { controlPlaneProblems } from "../../src/plan/control-plane/control-plane-checks.ts";

// plan/control-plane/encryption
export { beginEncryption, firstReads, memberReads, sealEncryption } from "./control-plane.ts";

// plan/control-plane/encryption plan/control-plane/hardening/encryption plan/control-plane/hardening/index
export { encryptScript, settleScript } from "../../src/plan/control-plane/hardening/encryption.ts";

// plan/control-plane/endpoint-problems plan/control-plane/index
export { endpointProblems } from "../../src/plan/control-plane/endpoint-problems.ts";

// plan/control-plane/etcd-host-step
export { authoritiesScript, etcdHostScript } from "./control-plane.ts";

// plan/control-plane/etcd-host-step plan/control-plane/steps/etcd-host-step
export { etcdTicketScript } from "../../src/plan/control-plane/steps/etcd-host-step.ts";

// plan/control-plane/etcd-manifest plan/control-plane/members/etcd-manifest
export { etcdManifest, placeholders } from "../../src/plan/control-plane/members/etcd-manifest.ts";

// plan/control-plane/etcd-members plan/control-plane/host-paths plan/control-plane/host-steps plan/control-plane/kubeadm-config plan/control-plane/layout/host-paths plan/control-plane/layout/index
export { adminKubeconfig, criSocket, discoveryFile, hostDirectory as hostFolder, manifests, patchesDirectory as patchesFolder, pki, sealCertificate, sealKey, sshAnnotation } from "../../src/plan/control-plane/layout/host-paths.ts";
export { rereadKubeconfig } from "../../src/plan/control-plane/layout/internal-endpoint.ts";

// plan/control-plane/etcd-members plan/control-plane/layout/etcd-members
export { firstPorts, portStep } from "../../src/plan/control-plane/layout/etcd-members.ts";

// plan/control-plane/etcd-members plan/control-plane/layout/etcd-members plan/control-plane/layout/index
export { type ApiInstance, apiInstances, type EtcdCluster, type EtcdMember, etcdMembers, etcdModeOf } from "../../src/plan/control-plane/layout/etcd-members.ts";

// plan/control-plane/events-probes plan/control-plane/members/events-probes plan/control-plane/members/index
export { eventsProbeLines, hasOwnEvents, healthPath } from "../../src/plan/control-plane/members/events-probes.ts";

// plan/control-plane/existing-cluster
export { type ExistingCluster, existingReport } from "./control-plane.ts";

// plan/control-plane/existing-cluster plan/control-plane/index
export type { EtcdResponse as EtcdAnswer, ExistingRow } from "../../src/plan/control-plane/existing-cluster.ts";

// plan/control-plane/existing-cluster plan/control-plane/operations/cluster-state
export { type LiveHost as FoundHost, type LeavingRecord, leavingRecords } from "../../src/plan/control-plane/operations/cluster-state.ts";

// plan/control-plane/existing-cluster plan/control-plane/operations/cluster-state plan/control-plane/operations/index
export { type QueryResult as Answer, clusterScript, type ControlPlaneStatus as ClusterState, type LiveMember as FoundMember, type LiveNode as FoundNode, parseControlPlaneStatus as parseCluster, healthWith as standingWith, votersOf } from "../../src/plan/control-plane/operations/cluster-state.ts";

// plan/control-plane/external-etcd
export { etcdCertificateLines, etcdDefinitions, etcdStepLines, generatedMembers, isBeyond } from "./control-plane.ts";

// plan/control-plane/external-etcd plan/control-plane/members/external-etcd plan/control-plane/members/index
export { standaloneKubeletLines, standaloneUnit } from "../../src/plan/control-plane/members/external-etcd.ts";

// plan/control-plane/external-renew
export { memberRestartLines, renewEtcdCertificates, renewEtcdHostScript, restartLines } from "./control-plane.ts";

// plan/control-plane/firewall
export type { FirewallPlan } from "../../src/plan/control-plane/firewall.ts";

// plan/control-plane/firewall plan/control-plane/site
export { openPorts } from "./control-plane.ts";
export type { OpenPort } from "../../src/plan/control-plane/firewall.ts";

// plan/control-plane/format-operation plan/control-plane/operations/format-operation plan/control-plane/operations/index
export { formatOperation } from "../../src/plan/control-plane/operations/format-operation.ts";

// plan/control-plane/format-plan
export { formatChange, formatPlan } from "./control-plane.ts";

// plan/control-plane/format-plan plan/control-plane/tables plan/texts/index plan/texts/plan-table
export type { PlanFormat } from "../../src/plan/util/plan-table.ts";

// plan/control-plane/hardening plan/control-plane/hardening/hardening
export { apiServerFlags, cipherSuites, controllerManagerFlags, everyAddress, hours, schedulerFlags, signsKubelets } from "../../src/plan/control-plane/hardening/hardening.ts";

// plan/control-plane/hardening plan/control-plane/hardening/hardening plan/control-plane/hardening/index
export { etcdFlags, type Flag } from "../../src/plan/control-plane/hardening/hardening.ts";

// plan/control-plane/hardening-checks plan/control-plane/hardening/hardening-checks plan/control-plane/hardening/index
export { hardeningProblems } from "../../src/plan/control-plane/hardening/hardening-checks.ts";

// plan/control-plane/hardening-settings plan/control-plane/layout/hardening-settings
export type { AuditSettings, EncryptionSettings } from "../../src/plan/control-plane/layout/hardening-settings.ts";

// plan/control-plane/hardening-settings plan/control-plane/layout/hardening-settings plan/control-plane/layout/index
export type { ExtraFlags, HardeningSettings, IssuerSettings } from "../../src/plan/control-plane/layout/hardening-settings.ts";

// plan/control-plane/hardening-summary plan/control-plane/hardening/hardening-summary plan/control-plane/hardening/index
export { hardeningOf, hardeningWarnings } from "../../src/plan/control-plane/hardening/hardening-summary.ts";

// plan/control-plane/hardening-summary plan/control-plane/host-steps plan/control-plane/layout/index plan/control-plane/layout/planned plan/control-plane/scrape-targets plan/control-plane/site plan/control-plane/targets
export type { ControlPlanePlan as ControlPlanePlan$2 } from "../../src/plan/control-plane/layout/planned.ts";

// plan/control-plane/hardening/encryption plan/control-plane/hardening/index
export { startEncryption as beginEncryption$2, firstReads as firstReads$2, memberReads as memberReads$2, sealEncryption as sealEncryption$2 } from "../../src/plan/control-plane/hardening/encryption.ts";

// plan/control-plane/hardening/index plan/control-plane/hardening/kubeadm-config
export { certificateDocuments, initDocuments } from "../../src/plan/control-plane/hardening/kubeadm-config.ts";

// plan/control-plane/hardening/index plan/control-plane/hardening/kubeadm-config plan/control-plane/kubeadm-config
export { joinDocument, toYaml } from "../../src/plan/control-plane/hardening/kubeadm-config.ts";

// plan/control-plane/hardening/index plan/control-plane/hardening/kubelet-certificates plan/control-plane/host-steps
export { signingLines } from "../../src/plan/control-plane/hardening/kubelet-certificates.ts";

// plan/control-plane/hardening/index plan/control-plane/hardening/kubelet-certificates plan/control-plane/host-steps plan/control-plane/kubelet-certificates
export { servingLines } from "../../src/plan/control-plane/hardening/kubelet-certificates.ts";

// plan/control-plane/hardening/index plan/control-plane/hardening/kubelet-config plan/control-plane/kubelet-config
export { asksForServing, kernelSettings, kubeletDocument, kubeletPatch, protectsKernel, reservedLines } from "../../src/plan/control-plane/hardening/kubelet-config.ts";

// plan/control-plane/hardening/kubelet-config plan/control-plane/kubelet-config
export { reservedText } from "../../src/plan/control-plane/hardening/kubelet-config.ts";

// plan/control-plane/host-findings plan/control-plane/members/host-findings plan/control-plane/members/index
export { etcdData, findingsScript, type HostFindings, manifests as manifests$2, membershipText, parseFindings, recoveries, recoveryCopies, releaseDirectory as releaseFolder, unreachableHost, wrongClocks } from "../../src/plan/control-plane/members/host-findings.ts";

// plan/control-plane/host-scripts
export { hostScripts, stepsOf } from "./control-plane.ts";

// plan/control-plane/host-scripts plan/control-plane/steps/host-scripts
export type { HostScript } from "../../src/plan/control-plane/steps/host-scripts.ts";

// plan/control-plane/host-scripts plan/control-plane/steps/host-scripts plan/control-plane/steps/index
export { kubeconfigStep } from "../../src/plan/control-plane/steps/host-scripts.ts";

// plan/control-plane/host-steps
export { networkScript, nodeScript, prepareScript, type StepContext as StepContext$2 } from "./control-plane.ts";

// plan/control-plane/host-steps plan/control-plane/host-waits
export { onlyRun } from "./control-plane.ts";

// plan/control-plane/host-steps plan/control-plane/host-waits plan/control-plane/layout/host-waits plan/control-plane/layout/index
export { nodeSeconds } from "../../src/plan/control-plane/layout/host-waits.ts";

// plan/control-plane/host-steps plan/control-plane/steps/host-steps
export { resumedChecks } from "../../src/plan/control-plane/steps/host-steps.ts";

// plan/control-plane/hosts plan/control-plane/layout/host-settings plan/control-plane/layout/index
export { apiPort, byName, type EtcdSettings, type Goal, type HostSettings, hostSubnetPrefix, type ImageProxySettings, isNode, type KubeadmSettings, type NodeTaint, podSubnetOf, quorumOf, slotsOf, toleranceOf } from "../../src/plan/control-plane/layout/host-settings.ts";

// plan/control-plane/index
export { type ExistingCluster as ExistingCluster$2, existingReport as existingReport$2 } from "../../src/plan/control-plane/existing-cluster.ts";
export { formatChange as formatChange$2, formatPlan as formatPlan$2 } from "../../src/plan/control-plane/format-plan.ts";
export { planChange } from "../../src/plan/control-plane/plan-change.ts";

// plan/control-plane/index plan/control-plane/resize-problems
export { resizeProblems } from "../../src/plan/control-plane/resize-problems.ts";

// plan/control-plane/init-step
export { changeScript, endpointLines, factsOf, initScript } from "./control-plane.ts";

// plan/control-plane/init-step plan/control-plane/steps/index plan/control-plane/steps/init-step
export { certificatesScript } from "../../src/plan/control-plane/steps/init-step.ts";

// plan/control-plane/init-step plan/control-plane/steps/init-step
export { kubeconfigScript } from "../../src/plan/control-plane/steps/init-step.ts";

// plan/control-plane/join-step
export { joinScript, ticketScript } from "./control-plane.ts";

// plan/control-plane/join-step plan/control-plane/steps/join-step
export { openTicketScript } from "../../src/plan/control-plane/steps/join-step.ts";

// plan/control-plane/kubeadm-config
export { certificateDocuments as certificateDocuments$2, initDocuments as initDocuments$2 } from "./control-plane.ts";

// plan/control-plane/kubelet-certificates
export { signingLines as signingLines$2 } from "./control-plane.ts";

// plan/control-plane/layout-checks
export { layoutProblems } from "./control-plane.ts";

// plan/control-plane/layout/defaults plan/control-plane/layout/index
export { kubeadmDefaults } from "../../src/plan/control-plane/layout/defaults.ts";

// plan/control-plane/layout/failure-impact plan/control-plane/layout/index plan/control-plane/losses
export { type Loss, lossesOf, type Placement } from "../../src/plan/control-plane/layout/failure-impact.ts";

// plan/control-plane/layout/failure-impact plan/control-plane/losses
export { effectOf, type LossEffect } from "../../src/plan/control-plane/layout/failure-impact.ts";

// plan/control-plane/layout/host-keys
export type { HostKeySettings } from "../../src/plan/control-plane/layout/host-keys.ts";

// plan/control-plane/layout/host-keys plan/control-plane/layout/index
export { hostKeyWarnings } from "../../src/plan/control-plane/layout/host-keys.ts";

// plan/control-plane/layout/host-waits plan/control-plane/layout/index
export { waitForKubeadmLines as onlyRun$2 } from "../../src/plan/control-plane/layout/host-waits.ts";

// plan/control-plane/layout/index plan/control-plane/layout/kubernetes-versions plan/control-plane/versions
export { compareVersions, minorOf, parseVersion, type Version } from "../../src/plan/control-plane/layout/kubernetes-versions.ts";

// plan/control-plane/layout/index plan/control-plane/layout/layout-checks
export { layoutProblems as layoutProblems$2 } from "../../src/plan/control-plane/layout/layout-checks.ts";

// plan/control-plane/layout/index plan/control-plane/layout/pod-network plan/control-plane/network
export { cniConflist, networkFile } from "../../src/plan/control-plane/layout/pod-network.ts";

// plan/control-plane/layout/index plan/control-plane/layout/release-checks plan/control-plane/release-checks
export { releaseProblems } from "../../src/plan/control-plane/layout/release-checks.ts";

// plan/control-plane/layout/index plan/control-plane/layout/requirements plan/control-plane/requirements
export { cpuSteps, evictionOf, memorySteps, type Requirement, requirementProblems, requirementsOf, reservedOf, smallMachine } from "../../src/plan/control-plane/layout/requirements.ts";

// plan/control-plane/layout/index plan/control-plane/layout/topology plan/control-plane/topology
export { beyondKubeadm, type CountedSettings, countParts, firstHostOf, type PartCounts, assignComponents as placeComponents } from "../../src/plan/control-plane/layout/topology.ts";

// plan/control-plane/layout/release-checks plan/control-plane/release-checks
export { maxHosts as mostHosts } from "../../src/plan/control-plane/layout/release-checks.ts";

// plan/control-plane/machine-checks plan/control-plane/steps/machine-checks
export { machineLines } from "../../src/plan/control-plane/steps/machine-checks.ts";

// plan/control-plane/member-change plan/control-plane/members/index plan/control-plane/members/member-change
export { type MemberChange, type MemberStep, planMemberChange, type EtcdHealth as Standing, healthOf as standingOf } from "../../src/plan/control-plane/members/member-change.ts";

// plan/control-plane/member-functions plan/control-plane/members/index plan/control-plane/members/member-functions
export { certificatesConfig, memberFunctions } from "../../src/plan/control-plane/members/member-functions.ts";

// plan/control-plane/member-functions plan/control-plane/members/member-functions
export { membersDirectory as membersFolder } from "../../src/plan/control-plane/members/member-functions.ts";

// plan/control-plane/member-lines plan/control-plane/members/index plan/control-plane/members/member-lines
export { kubeletScript, memberLines, servingCertificateLines } from "../../src/plan/control-plane/members/member-lines.ts";

// plan/control-plane/members/etcd-data plan/control-plane/members/index
export { firstRunLine, foreignDataLines, ignorePreflightFlag as ignoring } from "../../src/plan/control-plane/members/etcd-data.ts";

// plan/control-plane/members/external-etcd plan/control-plane/members/index
export { etcdCertificateLines as etcdCertificateLines$2, etcdDefinitions as etcdDefinitions$2, etcdStepLines as etcdStepLines$2, generatedMembers as generatedMembers$2, needsOwnEtcdSetup as isBeyond$2 } from "../../src/plan/control-plane/members/external-etcd.ts";

// plan/control-plane/members/index
export { staticPodFunctions as podFunctionsOf } from "../../src/plan/control-plane/members/static-pods.ts";

// plan/control-plane/members/index plan/control-plane/members/kept-proxy
export { keepProxy, proxyNote } from "../../src/plan/control-plane/members/kept-proxy.ts";

// plan/control-plane/members/index plan/control-plane/members/operation plan/control-plane/operation
export { healthChange as becoming, etcdClientPort, etcdFunctions, etcdUtility, hostStep, type Operation, type OperationOutline, type OperationStep, restarting, silentEtcd, spareLine, type StepHealth as StepStanding, unchanged } from "../../src/plan/control-plane/members/operation.ts";

// plan/control-plane/members/index plan/control-plane/members/second-set
export { apiEndpointLines, secondSetLines } from "../../src/plan/control-plane/members/second-set.ts";

// plan/control-plane/members/index plan/control-plane/members/static-pod-functions plan/control-plane/static-pod-functions
export { endSeconds, staticPodFunctions } from "../../src/plan/control-plane/members/static-pod-functions.ts";

// plan/control-plane/members/operation plan/control-plane/operation
export { etcdPeerPort } from "./removed-control-plane.ts";
export { type StepFile } from "../../src/plan/control-plane/members/operation.ts";

// plan/control-plane/members/static-pods
export { staticPodFunctions as staticPodFunctions$2 } from "../../src/plan/control-plane/members/static-pods.ts";

// plan/control-plane/mend-member
export { mendOperation, mendProblems } from "./control-plane.ts";

// plan/control-plane/operations/endpoint plan/control-plane/operations/index
export { endpointHost, endpointOperation, previousEndpoint } from "../../src/plan/control-plane/operations/endpoint.ts";

// plan/control-plane/operations/external-renew
export { memberRestartLines as memberRestartLines$2, renewEtcdCertificates as renewEtcdCertificates$2, renewEtcdHostScript as renewEtcdHostScript$2, restartLines as restartLines$2 } from "../../src/plan/control-plane/operations/external-renew.ts";

// plan/control-plane/operations/index plan/control-plane/operations/leaving-hosts
export { type LeavingHost, leavingHosts, movedHosts } from "../../src/plan/control-plane/operations/leaving-hosts.ts";

// plan/control-plane/operations/index plan/control-plane/operations/mend-member
export { repairOperation as mendOperation$2, repairProblems as mendProblems$2 } from "../../src/plan/control-plane/operations/repair-member.ts";

// plan/control-plane/operations/index plan/control-plane/operations/recover
export { joinedOperation, recoverOperation } from "../../src/plan/control-plane/operations/recover.ts";

// plan/control-plane/operations/index plan/control-plane/operations/recover-problems
export { recoverProblems, sourceProblems } from "../../src/plan/control-plane/operations/recover-problems.ts";

// plan/control-plane/operations/index plan/control-plane/operations/recovery plan/control-plane/recovery
export { membersOf, type RecoverySource, survivorOf } from "../../src/plan/control-plane/operations/recovery.ts";

// plan/control-plane/operations/index plan/control-plane/operations/renew
export { renewOperation } from "../../src/plan/control-plane/operations/renew.ts";

// plan/control-plane/operations/index plan/control-plane/operations/replace
export { isJoining as isBeingLetIn, machinesOf, replaceOperation, replaceProblems } from "../../src/plan/control-plane/operations/replace.ts";

// plan/control-plane/operations/index plan/control-plane/operations/residents
export { type LocalVolume, parseDrainBlockers as parseResidents, type DrainBlockers as Residents, drainBlockersScript as residentsScript } from "../../src/plan/control-plane/operations/drain-blockers.ts";

// plan/control-plane/operations/index plan/control-plane/operations/resize
export { afterUp, joiningHosts, losesTolerance, otherAddresses, promotedWorkers, resizeAfter, resizeBefore, type ResizeInput, upOutline } from "../../src/plan/control-plane/operations/resize.ts";

// plan/control-plane/operations/index plan/control-plane/operations/restart
export { hasRestarted, needsRestartScript, type Restart, restartOperation, restartProblems } from "../../src/plan/control-plane/operations/restart.ts";

// plan/control-plane/operations/index plan/control-plane/operations/upgrade
export { upgradeOperation, upgradeOutline } from "../../src/plan/control-plane/operations/upgrade.ts";

// plan/control-plane/operations/index plan/control-plane/operations/upgrade plan/control-plane/upgrade
export { upgradeOf } from "../../src/plan/control-plane/operations/upgrade.ts";

// plan/control-plane/operations/index plan/control-plane/operations/upgrade-checks
export { upgradeProblems } from "../../src/plan/control-plane/operations/upgrade-checks.ts";

// plan/control-plane/operations/index plan/control-plane/operations/upgrade-checks plan/control-plane/upgrade-checks
export { versionProblems } from "../../src/plan/control-plane/operations/upgrade-checks.ts";

// plan/control-plane/operations/leave-scripts
export { becomeWorkerScript, endLeavingScript, joinAgainScript, removeMembersScript, removePodsScript, resetMovedScript, resetScript, startLeavingScript, stopControlPlaneScript } from "../../src/plan/control-plane/operations/leave-scripts.ts";

// plan/control-plane/operations/leaving-hosts
export { podOf } from "../../src/plan/control-plane/operations/leaving-hosts.ts";

// plan/control-plane/operations/recover
export { undoneSteps } from "../../src/plan/control-plane/operations/recover.ts";

// plan/control-plane/operations/recover-all
export { allMembers } from "../../src/plan/control-plane/operations/recover-all.ts";

// plan/control-plane/operations/recover-all-scripts
export { RecoverAllScripts } from "../../src/plan/control-plane/operations/recover-all-scripts.ts";

// plan/control-plane/operations/recover-all-scripts plan/control-plane/recover-all-scripts
export { mainOf } from "../../src/plan/control-plane/operations/recover-all-scripts.ts";

// plan/control-plane/operations/recover-notes
export { notesOf, shownSource } from "../../src/plan/control-plane/operations/recover-notes.ts";

// plan/control-plane/operations/recover-notes plan/control-plane/recover-notes
export { runningOf, stopSteps } from "../../src/plan/control-plane/operations/recover-notes.ts";

// plan/control-plane/operations/recover-scripts
export { RecoveryScripts } from "../../src/plan/control-plane/operations/recover-scripts.ts";

// plan/control-plane/operations/recover-scripts plan/control-plane/recover-scripts
export { forgetSteps } from "../../src/plan/control-plane/operations/recover-scripts.ts";

// plan/control-plane/operations/recovery
export type { Recovery } from "../../src/plan/control-plane/operations/recovery.ts";

// plan/control-plane/operations/recovery plan/control-plane/recovery
export { copyOf, seenRevision } from "../../src/plan/control-plane/operations/recovery.ts";

// plan/control-plane/operations/renew plan/control-plane/renew
export { kubeletCredentialLines } from "../../src/plan/control-plane/operations/renew.ts";

// plan/control-plane/operations/replace plan/control-plane/replace
export { leadScript } from "../../src/plan/control-plane/operations/replace.ts";

// plan/control-plane/operations/replace-members
export { generatedRemovals } from "../../src/plan/control-plane/operations/replace-members.ts";

// plan/control-plane/operations/resize
export { stayingMembers } from "../../src/plan/control-plane/operations/resize.ts";

// plan/control-plane/operations/restore-script
export { restoreScript } from "../../src/plan/control-plane/operations/restore-script.ts";

// plan/control-plane/operations/upgrade plan/control-plane/upgrade
export type { Upgrade } from "../../src/plan/control-plane/operations/upgrade.ts";

// plan/control-plane/operations/upgrade-checks plan/control-plane/upgrade-checks
export { textOf } from "../../src/plan/control-plane/operations/upgrade-checks.ts";

// plan/control-plane/operations/upgrade-scripts
export { membersScript, settleScript as settleScript$2, upgradeScript } from "../../src/plan/control-plane/operations/upgrade-scripts.ts";

// plan/control-plane/operations/upgrade-scripts plan/control-plane/upgrade-scripts
export { drainLine, drainScript, kubeletScript as kubeletScript$2, readyScript, readyScriptOf, saveLines, saveScript } from "../../src/plan/control-plane/operations/upgrade-scripts.ts";

// plan/control-plane/plan-change
export { planChange as planChange$2 } from "./control-plane.ts";
export { statusOfPlan as asFound, type ChangeStep, type PlanChange } from "../../src/plan/control-plane/plan-change.ts";

// plan/control-plane/plan-warnings
export { warningsOf } from "../../src/plan/control-plane/plan-warnings.ts";

// plan/control-plane/recover
export { joinedOperation as joinedOperation$2, recoverOperation as recoverOperation$2, undoneSteps as undoneSteps$2 } from "./control-plane.ts";

// plan/control-plane/recover-all
export { allMembers as allMembers$2 } from "./control-plane.ts";

// plan/control-plane/recover-all-scripts
export { RecoverAllScripts as RecoverAllScripts$2 } from "./control-plane.ts";

// plan/control-plane/recover-notes
export { notesOf as notesOf$2, shownSource as shownSource$2 } from "./control-plane.ts";

// plan/control-plane/recover-problems
export { recoverProblems as recoverProblems$2, sourceProblems as sourceProblems$2 } from "./control-plane.ts";

// plan/control-plane/recover-scripts
export { RecoveryScripts as RecoveryScripts$2 } from "./control-plane.ts";

// plan/control-plane/recovery
export type { Recovery as Recovery$2 } from "./control-plane.ts";

// plan/control-plane/renew
export { renewOperation as renewOperation$2 } from "./control-plane.ts";

// plan/control-plane/replace
export { isBeingLetIn as isBeingLetIn$2, machinesOf as machinesOf$2, replaceOperation as replaceOperation$2, replaceProblems as replaceProblems$2 } from "./control-plane.ts";

// plan/control-plane/replace-members
export { generatedRemovals as generatedRemovals$2 } from "./control-plane.ts";

// plan/control-plane/restore-script
export { restoreScript as restoreScript$2 } from "./control-plane.ts";

// plan/control-plane/second-set
export { apiEndpointLines as apiEndpointLines$2, secondSetLines as secondSetLines$2 } from "./control-plane.ts";

// plan/control-plane/site
export { certificates, type RecoveryItem as Keepsake, recoveryItems as keepsakes } from "../../src/plan/control-plane/site.ts";

// plan/control-plane/static-pods
export { staticPodFunctions as staticPodFunctions$3 } from "./control-plane.ts";

// plan/control-plane/steps/bundle plan/control-plane/steps/index
export { bundleFiles as bundleFiles$2 } from "../../src/plan/control-plane/steps/bundle.ts";

// plan/control-plane/steps/etcd-host-step
export { authoritiesScript as authoritiesScript$2, etcdHostScript as etcdHostScript$2 } from "../../src/plan/control-plane/steps/etcd-host-step.ts";

// plan/control-plane/steps/host-scripts plan/control-plane/steps/index
export { hostScripts as hostScripts$2, stepsOf as stepsOf$2 } from "../../src/plan/control-plane/steps/host-scripts.ts";

// plan/control-plane/steps/host-services
export { proxyLines, serviceLines } from "../../src/plan/control-plane/steps/host-services.ts";

// plan/control-plane/steps/host-steps
export { prepareScript as prepareScript$2 } from "../../src/plan/control-plane/steps/host-steps.ts";

// plan/control-plane/steps/host-steps plan/control-plane/steps/index
export { networkScript as networkScript$2, nodeScript as nodeScript$2 } from "../../src/plan/control-plane/steps/host-steps.ts";

// plan/control-plane/steps/index plan/control-plane/steps/init-step
export { factsOf as factsOf$2, initScript as initScript$2 } from "../../src/plan/control-plane/steps/init-step.ts";

// plan/control-plane/steps/index plan/control-plane/steps/step-order
export { shownSteps } from "../../src/plan/control-plane/steps/step-order.ts";

// plan/control-plane/steps/init-step
export { changeScript as changeScript$2, endpointLines as endpointLines$2 } from "../../src/plan/control-plane/steps/init-step.ts";

// plan/control-plane/steps/join-step
export { joinScript as joinScript$2, ticketScript as ticketScript$2 } from "../../src/plan/control-plane/steps/join-step.ts";

// plan/control-plane/steps/joined-role
export { leftoverLines, noNodeLine, roleLines } from "../../src/plan/control-plane/steps/joined-role.ts";

// plan/control-plane/steps/newcomer-checks
export { newcomerLines } from "../../src/plan/control-plane/steps/newcomer-checks.ts";

// plan/control-plane/steps/step-order
export { type OrderedStep, orderSteps } from "../../src/plan/control-plane/steps/step-order.ts";

// plan/control-plane/tables plan/texts/index plan/texts/plan-table
export { planTable } from "../../src/plan/util/plan-table.ts";

// plan/control-plane/upgrade
export { upgradeOperation as upgradeOperation$2, upgradeOutline as upgradeOutline$2 } from "./control-plane.ts";

// plan/control-plane/upgrade-checks
export { upgradeProblems as upgradeProblems$2 } from "./control-plane.ts";

// plan/control-plane/upgrade-scripts
export { membersScript as membersScript$2, settleScript as settleScript$3, upgradeScript as upgradeScript$2 } from "./control-plane.ts";

// plan/delivery/annotations
export { type DeliveryOptions as Care, ignoredFields } from "../../src/plan/delivery/annotations.ts";
export { isNeededFirst } from "../../src/plan/delivery/sync-waves.ts";

// plan/delivery/annotations plan/delivery/index
export { deliveryAnnotations, settled as settled$3, withoutDeliveryAnnotations } from "../../src/plan/delivery/annotations.ts";

// plan/delivery/entries
export { entryName, type EntrySettings } from "../../src/plan/delivery/entries.ts";

// plan/delivery/entries plan/delivery/index
export { type DeliverySource, entryObjects } from "../../src/plan/delivery/entries.ts";

// plan/delivery/existing-secrets plan/delivery/index
export { expectedSecret, type ExpectedSecret } from "../../src/plan/delivery/existing-secrets.ts";

// plan/delivery/external-secret
export type { SecretStore } from "../../src/plan/delivery/external-secret.ts";

// plan/delivery/external-secret plan/delivery/index
export { externalSecret } from "../../src/plan/delivery/external-secret.ts";

// plan/delivery/index plan/delivery/layout
export { type DeliveredObject, type DeliveryLayer, layerOf, layers, layoutVersion, pathOf } from "../../src/plan/delivery/layout.ts";

// plan/delivery/index plan/delivery/placeholders
export { placeholderKeys, Placeholders, secretEntries } from "../../src/plan/delivery/placeholders.ts";

// plan/delivery/index plan/delivery/tool-settings
export { deliveryNamespaces, type DeliverySettings, fieldManagers, toolNamespace, toolTitles } from "../../src/plan/delivery/tool-settings.ts";

// plan/delivery/placeholders
export { isSecretPart, type StringPart } from "../../src/plan/delivery/placeholders.ts";

// plan/docker-ignore plan/texts/docker-ignore plan/texts/index
export { type IgnoreRules, parseDockerIgnore } from "../../src/plan/util/docker-ignore.ts";

// plan/features
export { withoutUnavailable } from "./stack-inputs.ts";

// plan/features plan/features/features plan/features/index
export type { Skipped } from "../../src/plan/features/features.ts";

// plan/features/features plan/features/index
export { withoutUnavailable as withoutUnavailable$2 } from "../../src/plan/features/features.ts";

// plan/features/index plan/features/named-images plan/images/named-images
export { namedImages, trustedRepositories } from "../../src/plan/features/named-images.ts";

// plan/features/index plan/features/refused-parts
export { withoutRefused } from "../../src/plan/features/refused-parts.ts";

// plan/features/index plan/features/required-images
export { requiredImages } from "../../src/plan/features/required-images.ts";

// plan/features/index plan/features/required-images plan/images/images plan/images/required-images
export { appImages } from "../../src/plan/features/required-images.ts";

// plan/features/index plan/features/service-checks
export { serviceProblems } from "../../src/plan/features/service-checks.ts";

// plan/features/index plan/features/service-checks plan/workload/services
export type { Exposure } from "../../src/plan/features/service-checks.ts";

// plan/features/index plan/features/skipped-services plan/workload/left-out-services
export { skippedJobs, skippedServices } from "../../src/plan/features/skipped-services.ts";

// plan/features/named-images plan/images/named-images
export type { NamingParts, TrustInputs as TrustNeeds } from "../../src/plan/features/named-images.ts";

// plan/features/platform-images plan/images/images plan/images/platform-images
export { harborImages, istioImages, platformImages } from "../../src/plan/features/platform-images.ts";

// plan/features/required-images
export type { ImageInputs as ImageNeeds } from "../../src/plan/features/required-images.ts";

// plan/features/required-images plan/images/images plan/images/required-images
export { imagesOfService, jobImage, type JobImages, serviceImage } from "../../src/plan/features/required-images.ts";

// plan/features/service-checks
export type { ServiceSettings } from "../../src/plan/features/service-checks.ts";

// plan/features/service-checks plan/workload/services
export type { ServiceContext as ServiceSurroundings } from "../../src/plan/features/service-checks.ts";

// plan/features/skipped-components
export { withoutParts } from "../../src/plan/features/skipped-components.ts";

// plan/features/skipped-components plan/monitoring/left-out-parts
export { withoutCalls } from "../../src/plan/features/skipped-components.ts";

// plan/features/skipped-services plan/workload/left-out-services
export { type SiteLimits, withoutServices } from "../../src/plan/features/skipped-services.ts";

// plan/glob plan/texts/glob plan/texts/index
export { glob } from "../../src/plan/util/glob.ts";

// plan/hash plan/texts/hash plan/texts/index
export { contentHash, secretHash } from "../../src/plan/util/hash.ts";

// plan/images/image-names plan/images/index plan/images/named-images
export { buildNamed, imageNameProblem, type ImageContext as ImagePlaces, type ImageSources, type NamedImage, thirdPartyImage } from "../../src/plan/images/image-names.ts";

// plan/images/images
export { digestOf } from "../../src/plan/images/images.ts";

// plan/images/images plan/images/index
export { builtReference, type CatalogImage, catalogRelease, contentName, controlPlaneImages, hasContentTag, type ImageCatalog, imageName, imageReference, mirrorRepository } from "../../src/plan/images/images.ts";

// plan/images/images plan/images/named-images plan/images/required-images plan/workloads/index plan/workloads/workload-images
export { imagesByKey, type ImageSections, type ServiceImages, workloadImages } from "../../src/plan/workloads/workload-images.ts";

// plan/images/images plan/images/required-images
export { type ImageNeeds as ImageNeeds$2, requiredImages as requiredImages$2 } from "./stack-inputs.ts";

// plan/images/index
export { knownImage } from "../../src/plan/images/known-images.ts";

// plan/images/index plan/images/known-images
export { imageInNeedOfUser, type ImageInNeedOfUser, type KnownImage, type KnownImages, nameInTable, protocolAt, type PortProtocols as SpokenPorts } from "../../src/plan/images/known-images.ts";

// plan/images/index plan/images/parse-image
export { fullName, type ImageName, parseImage, zeroDigest } from "../../src/plan/images/parse-image.ts";

// plan/images/index plan/images/postgres-data
export { postgresData, postgresHome } from "../../src/plan/images/databases.ts";
export { postgresRequirements as postgresNeeds } from "../../src/plan/images/postgres-data.ts";

// plan/images/index plan/images/trusted-images
export { startsWithHost as beginsWithHost, hasDigest, isTrusted, repositoryOf, trustedReferences } from "../../src/plan/images/trusted-images.ts";

// plan/images/known-images
export { knownImage as knownImage$2 } from "./workloads.ts";

// plan/images/trusted-images
export type { TrustedReferences } from "../../src/plan/images/trusted-images.ts";

// plan/ingress/index plan/ingress/ingress
export { affinityAnnotations, routesOf } from "../../src/plan/ingress/ingress.ts";

// plan/ingress/index plan/ingress/ingress plan/workload/ingress
export { requestedHostname as askedName, basicAuthAnnotations, gatewayIssuer, gatewayListeners, hasPatterns, hostnamesOf, httpListener, httpsListener, ingressPath, type IngressPath, type IngressServices, type IngressSettings, issuerAnnotations, type Listener, patternHosts, protocolAnnotations, type SharedCertificate, sharedCertificates, tlsSecretName, defaultGraceSeconds as usualGraceSeconds } from "../../src/plan/ingress/ingress.ts";

// plan/ingress/index plan/ingress/ingress-annotations plan/workload/ingress-annotations
export { skipAwait } from "../../src/plan/ingress/ingress-annotations.ts";

// plan/ingress/index plan/ingress/ingress-checks plan/workload/ingress-checks
export { type IngressConfig, ingressProblems, tlsPortProblem } from "../../src/plan/ingress/ingress-checks.ts";

// plan/ingress/index plan/ingress/ingress-hints plan/workload/ingress-hints
export { ingressHints } from "../../src/plan/ingress/ingress-hints.ts";

// plan/ingress/index plan/ingress/traefik-annotations
export { ignoredAnnotationWarnings, ignoredProtection } from "../../src/plan/ingress/traefik-annotations.ts";

// plan/ingress/ingress-annotations plan/workload/ingress-annotations
export { type AnnotatedService, annotationProblems as annotationProblems$2 } from "../../src/plan/ingress/ingress-annotations.ts";

// plan/ingress/ingress-hints plan/workload/ingress-hints
export type { HintedIngresses } from "../../src/plan/ingress/ingress-hints.ts";

// plan/ingress/ingress-path-checks plan/workload/ingress-path-checks
export { pathProblems } from "../../src/plan/ingress/ingress-path-checks.ts";

// plan/ingress/traefik-annotations
export { type AnnotatedRoute, type AnnotatedServices, supportedAnnotations } from "../../src/plan/ingress/traefik-annotations.ts";

// plan/jobs/cron
export { readSchedule, type Schedule } from "../../src/plan/jobs/cron.ts";

// plan/jobs/index
export { jobRules } from "../../src/plan/jobs/job-rules.ts";

// plan/jobs/index plan/jobs/job-checks
export { jobProblems, scheduleTextProblems } from "../../src/plan/jobs/job-checks.ts";

// plan/jobs/index plan/jobs/job-rules
export { maxAgeSeconds, type RunTimes } from "../../src/plan/jobs/job-rules.ts";

// plan/jobs/index plan/jobs/jobs
export type { ReachedService as CalledService } from "../../src/plan/services/ports.ts";
export { callEnvironment, type CallSettings as CallSettings$2, callUrl, jobLabel, oneOffJobName } from "../../src/plan/jobs/jobs.ts";

// plan/jobs/index plan/jobs/schedule
export { nextRuns, scheduleProblem, showRun, timeZoneProblem } from "../../src/plan/jobs/schedule.ts";

// plan/jobs/index plan/jobs/start-order
export { calleesOf, jobsBefore, type StartedJob, startOrder } from "../../src/plan/jobs/start-order.ts";

// plan/jobs/job-checks
export { type CheckedJob, type GivenKeys, type JobContext as JobSurroundings, maxCallSeconds as longestCallSeconds, maxPauseSeconds as longestPauseSeconds } from "../../src/plan/jobs/job-checks.ts";

// plan/jobs/job-rules
export { jobRules as jobRules$2 } from "./workloads.ts";
export { type WatchedCronJob, type WatchedOneOffJob, type WatchedWorkload, watchRules } from "../../src/plan/jobs/job-rules.ts";

// plan/jobs/schedule
export { largestGapSeconds } from "../../src/plan/jobs/schedule.ts";

// plan/kinds
export { isClusterScoped } from "./workloads.ts";

// plan/kinds plan/objects/index plan/objects/kinds
export { clusterScopedGroups, groupOf, isBuiltIn, type ObjectIdentity } from "../../src/plan/objects/kinds.ts";

// plan/mesh/authorization
export { type AuthorizationNeeds, planAuthorization, principalOf } from "./stack-inputs.ts";

// plan/mesh/canary plan/mesh/routes/canary plan/mesh/routes/index
export { type Canary, metricQueries as figureQueries, type MetricQueries as FigureQueries, type CanaryMetrics as Figures, evaluateCanary as judge, analyzedCanaries as judgedCanaries, livePercent, type MetricSource, needsAnalysis as needsJudging, numberOf, type Verdict, canaryFix as wayOut } from "../../src/plan/mesh/routes/canary.ts";
export { figuresOf } from "./workloads.ts";

// plan/mesh/edge
export type { EdgeCertificate, GatewayServer } from "../../src/plan/mesh/edge.ts";

// plan/mesh/edge plan/mesh/index
export { type EdgePlan, planEdge } from "../../src/plan/mesh/edge.ts";

// plan/mesh/edge-routes plan/mesh/routes/edge-routes
export { edgeName, movesPaths } from "../../src/plan/mesh/routes/edge-routes.ts";

// plan/mesh/edge-routes plan/mesh/routes/edge-routes plan/mesh/routes/index
export { type EdgeGateway as EdgeGateway$2, edgeRoutes } from "../../src/plan/mesh/routes/edge-routes.ts";

// plan/mesh/edge-tokens plan/mesh/routes/edge-tokens plan/mesh/routes/index
export { edgeTokens } from "../../src/plan/mesh/routes/edge-tokens.ts";

// plan/mesh/egress
export { egressGateObjects, type EgressNeeds, egressObjects } from "./stack-inputs.ts";

// plan/mesh/existing-mesh plan/mesh/index
export { type ExistingMeshInputs as ExistingMeshNeeds, existingMeshProblems, existingMeshWarnings, type DetectedMesh as FoundMesh, type InjectionWebhook, injectors, type MeshConfig, neededKinds, type NeededKinds, revisionEnding } from "../../src/plan/mesh/existing-mesh.ts";

// plan/mesh/existing-mesh plan/objects/index plan/objects/selector
export { type Selector, selects } from "../../src/plan/objects/selector.ts";

// plan/mesh/external plan/mesh/routes/external
export { isWildcard, type OutboundEntry } from "../../src/plan/mesh/routes/external.ts";

// plan/mesh/external plan/mesh/routes/external plan/mesh/routes/index
export { calledPort, entryOf, externalHostName, externalObjects, isReadable, outboundEntry, rulesOf } from "../../src/plan/mesh/routes/external.ts";

// plan/mesh/external-checks plan/mesh/routes/external-checks
export { externalProblems, type ExternalContext as ExternalSurroundings } from "../../src/plan/mesh/routes/external-checks.ts";

// plan/mesh/gateway-routes plan/mesh/routes/gateway-routes
export { gatewayProblems, gatewayRouteName, mayMeet } from "../../src/plan/mesh/routes/gateway-routes.ts";

// plan/mesh/gateway-routes plan/mesh/routes/gateway-routes plan/mesh/routes/index
export { gatewayRoute } from "../../src/plan/mesh/routes/gateway-routes.ts";

// plan/mesh/grpc-failures plan/parts/grpc-failures plan/parts/index
export { grpcFailures } from "../../src/plan/catalog/grpc-failures.ts";

// plan/mesh/handling-checks plan/mesh/routes/handling-checks
export { handlingProblems, retryProblems, textMatchProblems } from "../../src/plan/mesh/routes/handling-checks.ts";

// plan/mesh/index
export { tracePorts } from "../../src/plan/mesh/trace-ports.ts";
export { planTraffic } from "../../src/plan/mesh/traffic.ts";

// plan/mesh/index plan/mesh/injected-images
export { injectedImages, type InjectorValues } from "../../src/plan/mesh/injected-images.ts";

// plan/mesh/index plan/mesh/injected-pods
export { hasNativeSidecars, usesCni } from "../../src/plan/mesh/injected-pods.ts";

// plan/mesh/index plan/mesh/installation-checks
export { installationProblems } from "../../src/plan/mesh/installation-checks.ts";

// plan/mesh/index plan/mesh/istio-values
export { baseValues, cniValues, egressGatewayValues, type GatewayExposure, ingressGatewayValues, istiodValues, type IstioImages, type IstioSettings, type TraceSink } from "../../src/plan/mesh/istio-values.ts";

// plan/mesh/index plan/mesh/kiali
export { istiodRules, kialiConfig, kialiRules, kialiSecret, kialiSecretFile, type KialiSettings, tokenReviews } from "../../src/plan/mesh/kiali.ts";

// plan/mesh/index plan/mesh/members
export { hasProxy } from "../../src/plan/mesh/members.ts";

// plan/mesh/index plan/mesh/root-policies
export { fieldsOfIstiod, rootPolicies, type RootTelemetry } from "../../src/plan/mesh/root-policies.ts";

// plan/mesh/index plan/mesh/traffic
export type { TrafficPlan } from "../../src/plan/mesh/traffic.ts";

// plan/mesh/injected-pods
export type { SidecarMode } from "../../src/plan/mesh/injected-pods.ts";

// plan/mesh/installation-checks
export type { InstallationInputs as InstallationNeeds } from "../../src/plan/mesh/installation-checks.ts";

// plan/mesh/istio-routes plan/mesh/routes/index plan/mesh/routes/istio-routes
export { istioRoutes, type IstioRoutes, connectRetries as neverArrived, retryPolicy } from "../../src/plan/mesh/routes/istio-routes.ts";

// plan/mesh/istio-routes plan/mesh/routes/istio-routes
export { httpRule, matchesOf, textMatch, trafficPolicy } from "../../src/plan/mesh/routes/istio-routes.ts";

// plan/mesh/istio-values
export { providers } from "../../src/plan/mesh/istio-values.ts";

// plan/mesh/locality-checks plan/mesh/routes/locality-checks
export { covers, localityProblems } from "../../src/plan/mesh/routes/locality-checks.ts";

// plan/mesh/members
export { hasIdentity, type MembershipInputs as MembershipNeeds } from "../../src/plan/mesh/members.ts";

// plan/mesh/mesh-object plan/mesh/routes/index plan/mesh/routes/mesh-object
export { gatewayApi, type MeshObject, networking, seconds, security } from "../../src/plan/mesh/routes/mesh-object.ts";

// plan/mesh/mesh-object plan/texts/index plan/texts/values
export { attempt, compareText, isMapping as isMapping$2, listOf, mapOf, mapStrings as mapTexts, mapValues, present, stringsIn as textsIn, valueAt, withoutEmptyFields, withoutKeys } from "../../src/plan/util/values.ts";

// plan/mesh/mesh-parts plan/mesh/traffic-settings plan/parts/index plan/parts/mesh-parts
export { cniAgent, proxyAnnotations as drainFor, edgeGatewayName, egressGateway, egressPortOf, gatewaySelector, hasEgressGateway, ingressGateway, injectionLabels, isMember, isMeshed, istiod, type MeshMode, meshPorts, podInjectionLabels, proxyStatsPath, defaultDrainSeconds as usualDrainSeconds } from "../../src/plan/catalog/mesh-parts.ts";

// plan/mesh/port-checks plan/mesh/routes/mesh-port-checks
export { type PortUser, sharedPortProblems } from "../../src/plan/mesh/routes/mesh-port-checks.ts";

// plan/mesh/proxy-series
export { keptProxySeries } from "../../src/plan/mesh/proxy-series.ts";

// plan/mesh/root-policies
export type { RootPolicy } from "../../src/plan/mesh/root-policies.ts";

// plan/mesh/routes plan/mesh/routes/index plan/mesh/routes/routes
export { planRoutes, type RouteTable } from "../../src/plan/mesh/routes/routes.ts";

// plan/mesh/routes plan/mesh/routes/routes
export { type Affinity, hasRules, type Match, type Policy, type Rule, type Subset } from "../../src/plan/mesh/routes/routes.ts";

// plan/mesh/routes/index plan/mesh/routes/known-ports
export { withKnownPorts } from "../../src/plan/mesh/routes/known-ports.ts";

// plan/mesh/routes/index plan/mesh/routes/shares plan/mesh/shares
export { canaryPercent } from "../../src/plan/mesh/routes/shares.ts";

// plan/mesh/routes/index plan/mesh/routes/traffic-config plan/mesh/traffic-config
export { trafficConfigProblems } from "../../src/plan/mesh/routes/traffic-config.ts";

// plan/mesh/routes/index plan/mesh/routes/traffic-settings plan/mesh/traffic-settings
export type { ExternalHost, JwtSettings, TrafficService } from "../../src/plan/mesh/routes/traffic-settings.ts";

// plan/mesh/routes/index plan/mesh/routes/traffic-warnings
export { trafficWarnings } from "../../src/plan/mesh/routes/traffic-warnings.ts";

// plan/mesh/routes/known-ports
export type { ServiceWithProtocols as SpokenService } from "../../src/plan/mesh/routes/known-ports.ts";

// plan/mesh/routes/shares plan/mesh/shares
export { givenWeights, type Share, sharesOf, totalWeight as whole } from "../../src/plan/mesh/routes/shares.ts";

// plan/mesh/routes/traffic-checks plan/mesh/traffic-checks
export { type CheckedTraffic, trafficProblems, type TrafficContext as TrafficSurroundings } from "../../src/plan/mesh/routes/traffic-checks.ts";

// plan/mesh/routes/traffic-config plan/mesh/traffic-config
export type { TrafficConfig } from "../../src/plan/mesh/routes/traffic-config.ts";

// plan/mesh/routes/traffic-settings plan/mesh/traffic-settings
export type { CanarySettings, ConnectionLimits, EdgeAddress, FaultSettings, Handling, Locality, LocalityWeights, MatchSettings, OutlierSettings, RetrySettings, RouteSettings, TextMatch } from "../../src/plan/mesh/routes/traffic-settings.ts";

// plan/mesh/routes/traffic-warnings
export type { TrafficRequests as TrafficWishes } from "../../src/plan/mesh/routes/traffic-warnings.ts";

// plan/mesh/routes/version-checks plan/mesh/version-checks
export { canaryProblems, unknownVersion, versionNameProblems, versionProblems as versionProblems$2 } from "../../src/plan/mesh/routes/version-checks.ts";

// plan/mesh/sidecars
export { planOutbound, planSidecars, type SidecarNeeds } from "./stack-inputs.ts";

// plan/mesh/trace-ports
export { tracePorts as tracePorts$2 } from "./stack-inputs.ts";

// plan/mesh/traffic
export { planTraffic as planTraffic$2, type TrafficNeeds } from "./stack-inputs.ts";

// plan/mesh/traffic-settings plan/workload/index plan/workload/ports
export { type ClusteredService, type ExposedPort, hasOutsideService, mainPortName, type NamedPort, peerPortsOf, type PortedService, type PortSettings, portsOf, type Protocol, type ReachedService, type Transport, withExposedPorts } from "../../src/plan/services/ports.ts";

// plan/mesh/traffic-settings plan/workload/index plan/workload/ports platform/restricted
export { firstUnprivilegedPort } from "../../src/plan/services/ports.ts";

// plan/mesh/traffic-settings plan/workload/ports
export { servicePortOf } from "./workloads.ts";

// plan/mesh/traffic-warnings
export { trafficWarnings as trafficWarnings$2, type TrafficWishes as TrafficWishes$2 } from "./workloads.ts";

// plan/monitoring/access-checks
export { accessProblems, type AccessWanted } from "./stack-inputs.ts";
export type { AccessContext as AccessSurroundings } from "../../src/plan/monitoring/access-checks.ts";

// plan/monitoring/addresses plan/parts/index plan/parts/inside-url
export { insideUrl } from "../../src/plan/catalog/inside-url.ts";

// plan/monitoring/alertmanager-checks plan/monitoring/rules/alertmanager-checks plan/monitoring/rules/index
export { alertmanagerProblems, type AlertmanagerContext as AlertmanagerSurroundings, type AlertmanagerOptions as AlertmanagerWanted, alertmanagerWarnings } from "../../src/plan/monitoring/rules/alertmanager-checks.ts";

// plan/monitoring/alertmanager-config plan/monitoring/rules/alertmanager-config
export { type AlertmanagerSettings, consequences, severities, type Severity, watchdog } from "../../src/plan/monitoring/rules/alertmanager-config.ts";

// plan/monitoring/alertmanager-config plan/monitoring/rules/alertmanager-config plan/monitoring/rules/index
export { alertmanagerConfig, alertmanagerFiles, linkTemplates, type MessageLinks, type Receiver, retentionHours } from "../../src/plan/monitoring/rules/alertmanager-config.ts";

// plan/monitoring/alertmanager-tls plan/monitoring/rules/alertmanager-tls plan/monitoring/rules/index
export { clusterTlsConfig, clusterTlsFile } from "../../src/plan/monitoring/rules/alertmanager-tls.ts";

// plan/monitoring/availability plan/monitoring/rules/availability
export type { AvailabilityOptions as AvailabilityWanted } from "../../src/plan/monitoring/rules/availability.ts";

// plan/monitoring/availability plan/monitoring/rules/availability plan/monitoring/rules/index
export { availabilityWarnings } from "../../src/plan/monitoring/rules/availability.ts";

// plan/monitoring/cluster-jobs plan/monitoring/scrape/cluster-jobs
export { clusterJobs, type ClusterInputs as ClusterNeeds } from "../../src/plan/monitoring/scrape/cluster-jobs.ts";

// plan/monitoring/collector plan/parts/collector plan/parts/index
export { collectorConfigFile, collectorMemory, memoryLimiter, ownMetrics } from "../../src/plan/catalog/collector.ts";

// plan/monitoring/credentials plan/monitoring/scrape/index plan/monitoring/scrape/scrape-credentials
export { credentialFiles, credentialsDirectory as credentialsFolder } from "../../src/plan/monitoring/scrape/scrape-credentials.ts";

// plan/monitoring/credentials plan/monitoring/scrape/scrape-credentials
export { credentialFields, type Credentials } from "../../src/plan/monitoring/scrape/scrape-credentials.ts";

// plan/monitoring/custom-rules plan/monitoring/rules/custom-rules plan/monitoring/rules/index
export { changedRules, ruleChangeProblems, type RuleChanges } from "../../src/plan/monitoring/rules/custom-rules.ts";

// plan/monitoring/dashboards
export { type DashboardFolder, datasourcesIn, type DatasourceUid } from "../../src/plan/monitoring/dashboards.ts";

// plan/monitoring/dashboards plan/monitoring/index
export { type DashboardFile, dashboardProblems, datasourceUids, ownFolder, planDashboards } from "../../src/plan/monitoring/dashboards.ts";

// plan/monitoring/dashboards-site plan/monitoring/index
export { planSite } from "../../src/plan/monitoring/dashboards-site.ts";

// plan/monitoring/dashboards-site plan/monitoring/index plan/monitoring/site
export type { SiteLinks, SiteStack } from "../../src/plan/monitoring/dashboards-site.ts";

// plan/monitoring/dashboards-site plan/monitoring/site
export type { Site } from "../../src/plan/monitoring/dashboards-site.ts";

// plan/monitoring/existing/existing-monitoring plan/monitoring/existing/index
export { agentLabels, type ExistingMonitoring, type ExistingInputs as ExistingNeeds, existingProblems, existingScraper, scrapeAnnotations, scrapesGateway } from "../../src/plan/monitoring/existing/existing-monitoring.ts";

// plan/monitoring/existing/existing-prometheus
export type { OperatorPrometheus } from "../../src/plan/monitoring/existing/existing-prometheus.ts";

// plan/monitoring/existing/existing-prometheus plan/monitoring/existing/index
export { dashboardLabels, existingPrometheus, type LiveGrafana, type LivePrometheus } from "../../src/plan/monitoring/existing/existing-prometheus.ts";

// plan/monitoring/existing/index plan/monitoring/existing/pod-monitors
export { gatewayMonitorSpec, podMonitors } from "../../src/plan/monitoring/existing/pod-monitors.ts";

// plan/monitoring/existing/index plan/monitoring/existing/rule-groups
export { prometheusRuleGroups, withKubeletJob } from "../../src/plan/monitoring/existing/rule-groups.ts";

// plan/monitoring/existing/pod-monitors
export type { MonitoredStack, PodMonitorPlan } from "../../src/plan/monitoring/existing/pod-monitors.ts";

// plan/monitoring/existing/rule-groups
export type { RuleScope } from "../../src/plan/monitoring/existing/rule-groups.ts";

// plan/monitoring/expected-targets plan/monitoring/scrape/expected-targets plan/monitoring/scrape/index
export { expectedTargets } from "../../src/plan/monitoring/scrape/expected-targets.ts";

// plan/monitoring/filled-dashboards plan/monitoring/index
export { type DashboardSources, filledDashboards } from "../../src/plan/monitoring/filled-dashboards.ts";

// plan/monitoring/found-cluster plan/monitoring/scrape/found-cluster
export { detectedTarget as foundTarget } from "../../src/plan/monitoring/scrape/detected-cluster.ts";

// plan/monitoring/found-cluster plan/monitoring/scrape/found-cluster plan/monitoring/scrape/index
export { type CountedList, countOf, type DetectedCluster as FoundCluster, type DetectedPod as FoundPod, knownPrograms, knownTargets, type KubeletConfigz as KubeletAnswer, named, isSelfSigned as signsItself, withDetected as withFound } from "../../src/plan/monitoring/scrape/detected-cluster.ts";

// plan/monitoring/gateway-config plan/monitoring/logs/gateway-config
export type { GatewaySettings } from "../../src/plan/monitoring/logs/gateway-config.ts";

// plan/monitoring/gateway-config plan/monitoring/logs/gateway-config plan/monitoring/logs/index
export { gatewayConfig } from "../../src/plan/monitoring/logs/gateway-config.ts";

// plan/monitoring/grafana plan/monitoring/index
export { clientSecretFile, grafanaAdminSecret, grafanaEncryptionSecret, grafanaFiles, grafanaPaths, type GrafanaSettings } from "../../src/plan/monitoring/grafana.ts";

// plan/monitoring/images
export { monitoringImages, type MonitoringImages } from "./stack-inputs.ts";

// plan/monitoring/images plan/parts/index plan/parts/monitoring-images
export { signInProxyImages } from "../../src/plan/catalog/monitoring-images.ts";

// plan/monitoring/index
export { monitoringSecrets } from "../../src/plan/monitoring/generated-secrets.ts";
export { monitoringProblems } from "../../src/plan/monitoring/monitoring-checks.ts";

// plan/monitoring/index plan/monitoring/kube-state-metrics
export { namespacedResources, openedBy, serviceFlags, watchedResources, watchRules as watchRules$2 } from "../../src/plan/monitoring/kube-state-metrics.ts";

// plan/monitoring/index plan/monitoring/made-secrets
export { monitoringSecretNames } from "../../src/plan/monitoring/generated-secrets.ts";

// plan/monitoring/index plan/monitoring/node-exporter
export { textfileDirectory as figuresFolder, textfileMount as figuresMount, nodeExporterFlags, rootMount } from "../../src/plan/monitoring/node-exporter.ts";

// plan/monitoring/index plan/monitoring/own-datasources
export { datasourceAddress, datasourceSecrets, datasourceUid, type OwnDatasource } from "../../src/plan/monitoring/own-datasources.ts";

// plan/monitoring/index plan/monitoring/page-image
export { withPageImage } from "../../src/plan/monitoring/page-image.ts";

// plan/monitoring/intervals plan/monitoring/scrape/index plan/monitoring/scrape/intervals
export { steadyInterval } from "../../src/plan/monitoring/scrape/intervals.ts";

// plan/monitoring/kept-series plan/monitoring/scrape/index plan/monitoring/scrape/kept-series
export { containerFamilies, kubeletFamilies, machineFamilies, podFamilies } from "../../src/plan/monitoring/scrape/kept-series.ts";

// plan/monitoring/kept-series plan/monitoring/scrape/kept-series
export { apiServerFamilies, apiServerDroppedBuckets as apiServerLeftOutBuckets, balancerFamilies, cniFamilies, controllerManagerFamilies, etcdDropped as etcdLeftOut, istiodFamilies, kubeProxyFamilies, proxyFamilies, schedulerFamilies } from "../../src/plan/monitoring/scrape/kept-series.ts";

// plan/monitoring/left-out-parts
export { withoutParts as withoutParts$2 } from "./stack-inputs.ts";

// plan/monitoring/log-agent plan/monitoring/logs/index plan/monitoring/logs/log-agent
export { agentConfig, agentSince, agentState, eventsConfig, hostLogs } from "../../src/plan/monitoring/logs/log-agent.ts";

// plan/monitoring/log-agent plan/monitoring/logs/log-agent
export type { LogCollectorSettings } from "../../src/plan/monitoring/logs/log-agent.ts";

// plan/monitoring/log-fields plan/monitoring/logs/index plan/monitoring/logs/log-fields
export { streamLabels } from "../../src/plan/monitoring/logs/log-fields.ts";

// plan/monitoring/log-fields plan/monitoring/logs/log-fields
export { keepFields, type LogSource, nameSource, readFields } from "../../src/plan/monitoring/logs/log-fields.ts";

// plan/monitoring/log-sizing
export { linesPerDay, type LogNeeds, logSizing, logSizingProblems, streamsOf } from "./stack-inputs.ts";

// plan/monitoring/log-sizing plan/monitoring/sizing/index plan/monitoring/sizing/log-sizing
export { logSizingText } from "../../src/plan/monitoring/sizing/log-sizing.ts";

// plan/monitoring/log-sizing plan/monitoring/sizing/log-sizing
export type { LogSizing, LogStorage } from "../../src/plan/monitoring/sizing/log-sizing.ts";

// plan/monitoring/log-stores plan/monitoring/logs/index plan/monitoring/logs/log-stores
export { type LogStore, logStores } from "../../src/plan/monitoring/logs/log-stores.ts";

// plan/monitoring/log-stores plan/monitoring/logs/log-stores
export { storeExporter } from "../../src/plan/monitoring/logs/log-stores.ts";

// plan/monitoring/logs/gateway-metrics
export { metricsParts } from "../../src/plan/monitoring/logs/gateway-metrics.ts";

// plan/monitoring/logs/gateway-metrics plan/monitoring/logs/index
export { gatewayPodVariable, type MetricsStore } from "../../src/plan/monitoring/logs/gateway-metrics.ts";

// plan/monitoring/logs/index plan/monitoring/logs/loki plan/monitoring/loki
export { lokiConfig, lokiData, type LokiSettings } from "../../src/plan/monitoring/logs/loki.ts";

// plan/monitoring/logs/index plan/monitoring/logs/redaction-checks plan/monitoring/redaction-checks
export { redactionProblems, type RedactionOptions as RedactionWanted } from "../../src/plan/monitoring/logs/redaction-checks.ts";

// plan/monitoring/logs/index plan/monitoring/logs/victoria-logs plan/monitoring/victoria-logs
export { linesOfTrace, victoriaLogsData, victoriaLogsFlags, victoriaLogsKey, victoriaLogsPage } from "../../src/plan/monitoring/logs/victoria-logs.ts";

// plan/monitoring/logs/index plan/monitoring/logs/zipkin plan/monitoring/zipkin
export { type ElasticsearchSettings, zipkinEnvironment } from "../../src/plan/monitoring/logs/zipkin.ts";

// plan/monitoring/logs/index plan/monitoring/logs/zipkin-checks plan/monitoring/zipkin-checks
export { zipkinProblems, type ZipkinOptions as ZipkinWanted } from "../../src/plan/monitoring/logs/zipkin-checks.ts";

// plan/monitoring/logs/log-levels
export { readLevel, removeColours } from "../../src/plan/monitoring/logs/log-levels.ts";

// plan/monitoring/logs/loki plan/monitoring/loki
export type { LogObjectStore } from "../../src/plan/monitoring/logs/loki.ts";

// plan/monitoring/logs/redaction plan/monitoring/redaction
export { literal, quoted, redacted, redactionStatements, secretKeys, secretStrings as secretTexts } from "../../src/plan/monitoring/logs/redaction.ts";

// plan/monitoring/logs/victoria-logs plan/monitoring/victoria-logs
export { victoriaLogsHeaders, type VictoriaLogsSettings, victoriaLogsWrites } from "../../src/plan/monitoring/logs/victoria-logs.ts";

// plan/monitoring/logs/zipkin plan/monitoring/zipkin
export { heapMiB, memoryFor, spansIn, type ZipkinSettings } from "../../src/plan/monitoring/logs/zipkin.ts";

// plan/monitoring/made-secrets
export { monitoringSecrets as monitoringSecrets$2 } from "./stack-inputs.ts";

// plan/monitoring/mesh-jobs
export { type MeshJobNeeds, meshJobs } from "./stack-inputs.ts";

// plan/monitoring/mesh-jobs plan/monitoring/scrape/index plan/monitoring/scrape/mesh-jobs
export { meshCertificates } from "../../src/plan/monitoring/scrape/mesh-jobs.ts";

// plan/monitoring/mesh-jobs plan/monitoring/scrape/mesh-jobs
export { declaredPorts, meshTls, securePods } from "../../src/plan/monitoring/scrape/mesh-jobs.ts";

// plan/monitoring/monitoring-checks
export { monitoringProblems as monitoringProblems$2 } from "./stack-inputs.ts";
export type { MonitoringContext as MonitoringSurroundings } from "../../src/plan/monitoring/monitoring-checks.ts";

// plan/monitoring/monitors plan/monitoring/scrape/index plan/monitoring/scrape/monitors
export { followMonitors, type Monitor, type MonitoredPod, type MonitoredService } from "../../src/plan/monitoring/scrape/monitors.ts";

// plan/monitoring/monitors plan/monitoring/scrape/monitors
export type { FollowedMonitors } from "../../src/plan/monitoring/scrape/monitors.ts";

// plan/monitoring/own-datasources
export { type DatasourceAddress, datasourceFile, provisionedDatasources } from "../../src/plan/monitoring/own-datasources.ts";

// plan/monitoring/own-target-checks plan/monitoring/scrape/index plan/monitoring/scrape/own-target-checks
export { ownTargetProblems } from "../../src/plan/monitoring/scrape/own-target-checks.ts";

// plan/monitoring/own-target-checks plan/monitoring/scrape/own-target-checks
export type { TargetContext as TargetSurroundings } from "../../src/plan/monitoring/scrape/own-target-checks.ts";

// plan/monitoring/own-targets plan/monitoring/scrape/index plan/monitoring/scrape/own-targets
export { type OwnTarget, ownTargetConnections } from "../../src/plan/monitoring/scrape/own-targets.ts";

// plan/monitoring/own-targets plan/monitoring/scrape/own-targets
export { ownTargetJobs } from "../../src/plan/monitoring/scrape/own-targets.ts";

// plan/monitoring/pages-server plan/parts/index plan/parts/pages-server
export { healthPath as healthPath$2, pageImage, pagesPaths, pagesServerConfig } from "../../src/plan/catalog/pages-server.ts";

// plan/monitoring/pages-server plan/parts/pages-server
export type { PagesServerSettings } from "../../src/plan/catalog/pages-server.ts";

// plan/monitoring/panel-places
export { type Positioned as Placed, withoutGaps } from "../../src/plan/monitoring/panel-positions.ts";

// plan/monitoring/part-sizes
export { type PartSizeNeeds, withSizes } from "./stack-inputs.ts";

// plan/monitoring/parts plan/monitoring/present-parts
export { presentParts, type PresentParts, type WantedParts } from "./stack-inputs.ts";

// plan/monitoring/parts plan/monitoring/present-parts plan/parts/index plan/parts/present-parts
export { keyOf, otlpPath, type PartSettings, type PartsContext as PartsSurroundings, partsWithVolume, type Present, receivesOtlp, type Replicated, settingsOf, withParts } from "../../src/plan/catalog/present-parts.ts";

// plan/monitoring/pod-counts
export { type CountNeeds, nodesOf, partsOf, podsOf as podsOf$3, podsOfCluster, podsOfStack } from "./stack-inputs.ts";

// plan/monitoring/pod-counts plan/monitoring/sizing/pod-counts
export { runsPerJob, servingPods } from "../../src/plan/monitoring/sizing/pod-counts.ts";

// plan/monitoring/pod-counts plan/texts/collections plan/texts/index
export { byKey, claimName, sum } from "../../src/plan/util/collections.ts";

// plan/monitoring/pods
export { type MonitoringPods, nodePods, ownPods } from "./stack-inputs.ts";

// plan/monitoring/pods plan/monitoring/sizing/index plan/monitoring/sizing/pods
export type { MonitoringPart } from "../../src/plan/monitoring/sizing/pods.ts";

// plan/monitoring/prometheus plan/monitoring/scrape/index plan/monitoring/scrape/prometheus
export { alertmanagerTargets, blockShare, podNameVariable, prometheusConfig, prometheusPort, type PrometheusSettings, retentionSize, ruleFileEnding, scrapeRules } from "../../src/plan/monitoring/scrape/prometheus.ts";

// plan/monitoring/prometheus-checks
export { prometheusProblems } from "./stack-inputs.ts";

// plan/monitoring/prometheus-rule plan/monitoring/rules/index plan/monitoring/rules/prometheus-rule
export { ruleFileOf } from "../../src/plan/monitoring/rules/prometheus-rule.ts";

// plan/monitoring/promql plan/monitoring/promql/index plan/monitoring/promql/promql
export { expressionProblems } from "../../src/plan/monitoring/promql/promql.ts";

// plan/monitoring/promql plan/monitoring/promql/promql
export type { ExpressionProblem } from "../../src/plan/monitoring/promql/promql.ts";

// plan/monitoring/promql-functions plan/monitoring/promql/promql-functions
export { functionNames, type Kind, type Parameters, parametersOf, resultOf } from "../../src/plan/monitoring/promql/promql-functions.ts";

// plan/monitoring/promql-strings plan/monitoring/promql/index plan/monitoring/promql/promql-strings
export { unquoted } from "../../src/plan/monitoring/promql/promql-strings.ts";

// plan/monitoring/promql-strings plan/monitoring/promql/promql-strings
export { stringError as stringFault } from "../../src/plan/monitoring/promql/promql-strings.ts";

// plan/monitoring/promql-types plan/monitoring/promql/promql-types
export { type PromqlError as Fault, typeProblems } from "../../src/plan/monitoring/promql/promql-types.ts";

// plan/monitoring/promql/index plan/monitoring/promql/re2 plan/monitoring/re2
export { inJavaScript, matchesEmpty, re2Error as re2Fault } from "../../src/plan/monitoring/promql/re2.ts";

// plan/monitoring/remote-write plan/monitoring/scrape/index plan/monitoring/scrape/remote-write
export { remoteName, type RemoteWrite, remoteWriteConnections } from "../../src/plan/monitoring/scrape/remote-write.ts";

// plan/monitoring/remote-write plan/monitoring/scrape/remote-write
export { remoteWriteConfig } from "../../src/plan/monitoring/scrape/remote-write.ts";

// plan/monitoring/rule-files plan/monitoring/rules/index plan/monitoring/rules/rule-files
export { ruleFileProblems, ruleGroups, type RuleText } from "../../src/plan/monitoring/rules/rule-files.ts";

// plan/monitoring/rule-files plan/monitoring/rules/rule-files
export type { Rule as Rule$2, RuleGroup } from "../../src/plan/monitoring/rules/rule-files.ts";

// plan/monitoring/rule-templates plan/monitoring/rules/rule-templates
export { templateError as templateFault } from "../../src/plan/monitoring/rules/rule-templates.ts";

// plan/monitoring/rules/alertmanager-credentials
export { credentialPath, deadMansSwitch } from "../../src/plan/monitoring/rules/alertmanager-credentials.ts";

// plan/monitoring/rules/alertmanager-credentials plan/monitoring/rules/index
export { alertmanagerCredentials, credentialsDirectory as credentialsFolder$2 } from "../../src/plan/monitoring/rules/alertmanager-credentials.ts";

// plan/monitoring/rules/index plan/monitoring/rules/ingress-backends
export { ingressBackends } from "../../src/plan/monitoring/rules/ingress-backends.ts";

// plan/monitoring/rules/index plan/monitoring/rules/quiet-workloads
export { quietRelabelling } from "../../src/plan/monitoring/rules/quiet-workloads.ts";

// plan/monitoring/rules/index plan/monitoring/rules/series-presence plan/monitoring/series-presence
export { type ParsedRule, rulesIn, seriesPresence } from "../../src/plan/monitoring/rules/series-presence.ts";

// plan/monitoring/rules/index plan/monitoring/rules/service-rules
export { serviceRules } from "../../src/plan/monitoring/rules/service-rules.ts";

// plan/monitoring/rules/index plan/monitoring/rules/workload-rules
export { workloadRules } from "../../src/plan/monitoring/rules/workload-rules.ts";

// plan/monitoring/rules/ingress-backends
export type { IngressBackend, RoutedStack } from "../../src/plan/monitoring/rules/ingress-backends.ts";

// plan/monitoring/rules/series-presence plan/monitoring/series-presence
export type { SeriesSources as SeriesMakers } from "../../src/plan/monitoring/rules/series-presence.ts";

// plan/monitoring/rules/thresholds plan/monitoring/thresholds
export { withThreshold } from "../../src/plan/monitoring/rules/thresholds.ts";

// plan/monitoring/sample-limits plan/monitoring/sizing/index plan/monitoring/sizing/sample-limits
export { withSampleLimits } from "../../src/plan/monitoring/sizing/sample-limits.ts";

// plan/monitoring/scrape-job plan/monitoring/scrape/index plan/monitoring/scrape/scrape-job
export { oneOf, type Relabelling, type ScrapeJob } from "../../src/plan/monitoring/scrape/scrape-job.ts";

// plan/monitoring/scrape-job plan/monitoring/scrape/scrape-job
export { accountDirectory as accountFolder, accountToken, type Discovery, keep, labelled, dropMetrics as leaveOut, podJob, podLabels as podLabels$2, selectedJob } from "../../src/plan/monitoring/scrape/scrape-job.ts";

// plan/monitoring/scrape-jobs
export { expectedJobs, scrapeJobs, type ScrapeNeeds } from "./stack-inputs.ts";

// plan/monitoring/scrape-jobs plan/monitoring/scrape/index plan/monitoring/scrape/scrape-jobs
export type { ScrapedService } from "../../src/plan/monitoring/scrape/scrape-jobs.ts";

// plan/monitoring/scrape-jobs plan/monitoring/scrape/scrape-jobs
export { scrapedTypes } from "../../src/plan/monitoring/scrape/scrape-jobs.ts";

// plan/monitoring/scrape-rights plan/monitoring/scrape/index plan/monitoring/scrape/scrape-rights
export { scrapePermissions as scrapeRights } from "../../src/plan/monitoring/scrape/scrape-permissions.ts";

// plan/monitoring/scrape-rights plan/monitoring/scrape/scrape-rights
export type { PermissionRule as RightsRule, ScrapePermissions as ScrapeRights } from "../../src/plan/monitoring/scrape/scrape-permissions.ts";

// plan/monitoring/scrape/index plan/monitoring/scrape/scrape-jobs
export { expectedJobs as expectedJobs$2, scrapeJobs as scrapeJobs$2, type ScrapeInputs as ScrapeNeeds$2 } from "../../src/plan/monitoring/scrape/scrape-jobs.ts";

// plan/monitoring/scrape/mesh-jobs
export { type MeshJobInputs as MeshJobNeeds$2, meshJobs as meshJobs$2 } from "../../src/plan/monitoring/scrape/mesh-jobs.ts";

// plan/monitoring/service-rules
export { serviceRules as serviceRules$2 } from "./workloads.ts";

// plan/monitoring/sign-in
export { partsBehindSignIn as partsBehindSignIn$2, partsWithIngress as partsWithIngress$2, type ProxiedNeeds as ProxiedNeeds$2 } from "./stack-inputs.ts";

// plan/monitoring/site
export { planSite as planSite$2 } from "./workloads.ts";

// plan/monitoring/sizing
export { estimatedSeries, sizing, type SizingNeeds } from "./stack-inputs.ts";

// plan/monitoring/sizing plan/monitoring/sizing/index plan/monitoring/sizing/sizing
export { sizeOf, sizingText } from "../../src/plan/monitoring/sizing/sizing.ts";

// plan/monitoring/sizing plan/monitoring/sizing/sizing
export type { Sizing, StorageSettings } from "../../src/plan/monitoring/sizing/sizing.ts";

// plan/monitoring/sizing/index plan/monitoring/sizing/log-sizing
export { logSizing as logSizing$2, logSizingProblems as logSizingProblems$2, streamsOf as streamsOf$2 } from "../../src/plan/monitoring/sizing/log-sizing.ts";

// plan/monitoring/sizing/index plan/monitoring/sizing/part-sizes
export { withSizes as withSizes$2 } from "../../src/plan/monitoring/sizing/part-sizes.ts";

// plan/monitoring/sizing/index plan/monitoring/sizing/pods
export { type MonitoringPods as MonitoringPods$2, nodePods as nodePods$2, ownPods as ownPods$2 } from "../../src/plan/monitoring/sizing/pods.ts";

// plan/monitoring/sizing/index plan/monitoring/sizing/prometheus-checks
export { prometheusProblems as prometheusProblems$2 } from "../../src/plan/monitoring/sizing/prometheus-checks.ts";

// plan/monitoring/sizing/index plan/monitoring/sizing/sizing
export { sizing as sizing$2 } from "../../src/plan/monitoring/sizing/sizing.ts";

// plan/monitoring/sizing/log-sizing
export { linesPerDay as linesPerDay$2, type LogInputs as LogNeeds$2 } from "../../src/plan/monitoring/sizing/log-sizing.ts";

// plan/monitoring/sizing/part-sizes
export type { PartSizeInputs as PartSizeNeeds$2 } from "../../src/plan/monitoring/sizing/part-sizes.ts";

// plan/monitoring/sizing/pod-counts
export { type CountInputs as CountNeeds$2, nodesOf as nodesOf$2, partsOf as partsOf$2, podsOf as podsOf$4, podsOfCluster as podsOfCluster$2, podsOfStack as podsOfStack$2 } from "../../src/plan/monitoring/sizing/pod-counts.ts";

// plan/monitoring/sizing/sizing
export { estimatedSeries as estimatedSeries$2, type SizingInputs as SizingNeeds$2 } from "../../src/plan/monitoring/sizing/sizing.ts";

// plan/monitoring/tls
export { hasServer, isThere, planCertificates, serverName, type TlsNeeds } from "./stack-inputs.ts";

// plan/monitoring/tls plan/parts/index plan/parts/tls
export { authoritySecret, clientConfig, clientConfigFile, isServer, partTls, type PartTls, serves, tlsFiles, tlsDirectory as tlsFolder, tlsSecretNames, type TlsServer, webConfig, webConfigFile, webConfigDirectory as webConfigFolder } from "../../src/plan/catalog/tls.ts";

// plan/monitoring/tls plan/parts/tls
export type { PlannedCertificate, TlsClient } from "../../src/plan/catalog/tls.ts";

// plan/monitoring/tls-checks
export { tlsProblems, type TlsWanted } from "./stack-inputs.ts";

// plan/objects/chart plan/objects/index plan/platform/chart
export { arranged, type ChartObject, type ChartPlan, describe, isClusterScopedBy, planChart, resourceName, resourceType, twinsOf } from "../../src/plan/objects/chart.ts";

// plan/objects/hooks
export { createdObjects, withRunNames } from "../../src/plan/objects/hooks.ts";

// plan/objects/hooks plan/objects/index
export { hookPhases, runsOnlyOnce } from "../../src/plan/objects/hooks.ts";

// plan/objects/index plan/objects/kinds
export { isClusterScoped as isClusterScoped$2 } from "../../src/plan/objects/kinds.ts";

// plan/objects/index plan/objects/merge plan/pod/merge
export { type ChangeLater, directive, isPlainMapping, type Mapping, merge } from "../../src/plan/objects/merge.ts";

// plan/objects/index plan/objects/misplaced-field plan/pod/misplaced-field
export { suggestedFieldPath as placeOfField } from "../../src/plan/objects/misplaced-field.ts";

// plan/objects/index plan/objects/patches plan/patches/patches
export { isFor, mayBeFor, objectProblems, type PatchedObject, type Patches, patchProblems, setsField, titleOf as titleOf$2, unmetProblem } from "../../src/plan/objects/patches.ts";

// plan/objects/index plan/objects/pod plan/pod/pod
export { type MergedPod, mergePod, type PodChanges } from "../../src/plan/objects/pod.ts";

// plan/objects/index plan/objects/pod-images plan/pod/pod-images
export { podImages, withImages } from "../../src/plan/objects/pod-images.ts";

// plan/objects/index plan/objects/pod-needs plan/pod/pod-needs
export { containerRequests as containerNeeds, type ContainerRequests as ContainerNeeds } from "../../src/plan/objects/container-requests.ts";

// plan/objects/index plan/objects/pod-problems plan/pod/pod-problems
export { podProblems } from "../../src/plan/objects/pod-problems.ts";

// plan/objects/index plan/objects/quantity plan/pod/quantity
export { parseQuantity } from "../../src/plan/objects/quantity.ts";

// plan/objects/index plan/objects/removed-apis
export { replacementOf } from "../../src/plan/objects/removed-apis.ts";

// plan/objects/index plan/objects/soft-spread platform/soft-spread
export { softSpread } from "../../src/plan/objects/soft-spread.ts";

// plan/objects/index plan/objects/source-problems plan/pod/source-problems
export { type KubernetesSources, sourceProblems as sourceProblems$3 } from "../../src/plan/objects/source-problems.ts";

// plan/objects/index plan/objects/types plan/pod/types
export { type Field, fieldsOf, kubernetesTypes, type KubernetesTypes, newestKubernetes, type ObjectType } from "../../src/plan/objects/types.ts";

// plan/objects/merge plan/pod/merge
export { fieldOf, identityOf, keysOf, plainMappingOf, valueAtPath } from "../../src/plan/objects/merge.ts";

// plan/objects/operator-kinds
export { operatorKinds } from "../../src/plan/objects/operator-kinds.ts";

// plan/objects/pod-images plan/pod/pod-images
export type { PodImage } from "../../src/plan/objects/pod-images.ts";

// plan/objects/pod-problems plan/pod/pod-problems
export type { PodContext } from "../../src/plan/objects/pod-problems.ts";

// plan/objects/short-keys plan/pod/short-keys
export { shortKeys } from "../../src/plan/objects/short-keys.ts";

// plan/objects/type-problems plan/pod/type-problems
export { pathBelow, typeProblems as typeProblems$2 } from "../../src/plan/objects/type-problems.ts";

// plan/objects/types plan/pod/types
export { alternativesOf, isDecidedByType } from "../../src/plan/objects/types.ts";

// plan/parts/constant-rules plan/parts/index
export { constantRule, constantRuleFile } from "../../src/plan/catalog/constant-rules.ts";

// plan/parts/index plan/parts/monitoring-images
export { monitoringImages as monitoringImages$2, type MonitoringImages as MonitoringImages$2 } from "../../src/plan/catalog/monitoring-images.ts";

// plan/parts/index plan/parts/platform-parts plan/platform/parts plan/workload/ingress
export type { IngressPorts, PlatformInputs as PlatformNeeds } from "../../src/plan/catalog/platform-parts.ts";
export { platformParts as platformParts$2, type PlatformRow } from "./catalog.ts";

// plan/parts/index plan/parts/present-parts
export { presentParts as presentParts$2, type PresentParts as PresentParts$2, type RequestedParts as WantedParts$2 } from "../../src/plan/catalog/present-parts.ts";

// plan/parts/index plan/parts/priorities plan/platform/priorities
export { partPriorityClass, type Priority, priorityClasses, priorityClassName, priorityClassOf } from "../../src/plan/catalog/priorities.ts";

// plan/parts/index plan/parts/scraped-parts
export { type ScrapedInputs as ScrapedNeeds$2, scrapedParts as scrapedParts$2, signInProxy as signInProxy$2 } from "../../src/plan/catalog/scraped-parts.ts";

// plan/parts/index plan/parts/tls
export { hasServer as hasServer$2, planCertificates as planCertificates$2, serverName as serverName$2, type TlsInputs as TlsNeeds$2 } from "../../src/plan/catalog/tls.ts";

// plan/parts/priorities plan/platform/priorities
export type { PriorityClassPlan } from "../../src/plan/catalog/priorities.ts";

// plan/parts/tls
export { hasTlsServer as isThere$2 } from "../../src/plan/catalog/tls.ts";

// plan/platform/access-roles
export { namespaceRules } from "./workloads.ts";

// plan/platform/access-roles plan/security/access-roles plan/security/index
export { type AccessGroups, type AccessRole, accessRoles, clusterRules, groupsOf, type Rule as Rule$3 } from "../../src/plan/security/access-roles.ts";

// plan/platform/admission plan/security/admission
export { type AdmissionPolicySpec, alwaysExempt } from "../../src/plan/security/admission.ts";

// plan/platform/admission plan/security/admission plan/security/index
export { type AdmissionInputs as AdmissionNeeds, admissionPolicies, type AdmissionPolicyPlan, clusterWideName } from "../../src/plan/security/admission.ts";

// plan/platform/admission-warnings plan/security/admission-warnings
export type { AdmissionReliance } from "../../src/plan/security/admission-warnings.ts";

// plan/platform/admission-warnings plan/security/admission-warnings plan/security/index
export { admissionWarnings } from "../../src/plan/security/admission-warnings.ts";

// plan/platform/claims plan/platform/index
export { classlessClaims } from "../../src/plan/platform/claims.ts";

// plan/platform/cluster-ui plan/platform/index
export { viewerAccount } from "../../src/plan/platform/cluster-ui.ts";

// plan/platform/exceptions plan/security/exceptions
export type { ExceptionInputs as ExceptionNeeds, OwnException } from "../../src/plan/security/exceptions.ts";

// plan/platform/exceptions plan/security/exceptions plan/security/index
export { ownExceptions } from "../../src/plan/security/exceptions.ts";

// plan/platform/generated-secrets plan/platform/index
export { generatedLabel, type GeneratedSecret, type GeneratedSecretSettings, type Generator, generatorName, generatorOf, generators, planGeneratedSecrets, secretCopies } from "../../src/plan/platform/generated-secrets.ts";

// plan/platform/harbor plan/platform/index
export { harborAdminSecret, harborChart, harborImagePaths as harborImagePlaces, harborMetricsPort, harborPorts, harborPublicPort, type HarborSettings, harborValues } from "../../src/plan/platform/harbor.ts";

// plan/platform/index
export { namespaceProblems, platformProblems } from "../../src/plan/platform/platform-checks.ts";

// plan/platform/index plan/platform/load-balancer
export { type BalancedCluster, loadBalancerProblems, type LoadBalancerSettings, type LoadBalancerContext as LoadBalancerSurroundings, metallbObjects, metallbValues } from "../../src/plan/platform/load-balancer.ts";

// plan/platform/index plan/platform/policy-enforcer
export { installsPolicyEnforcer as bringsPolicyEnforcer, type EnforcedNetwork, policyEnforcer, policyEnforcerProblems, policyEnforcerWarnings, withoutPolicyEnforcer } from "../../src/plan/platform/policy-enforcer.ts";

// plan/platform/index plan/platform/pull-secrets
export { dockerConfig, pullSecretName } from "../../src/plan/platform/pull-secrets.ts";

// plan/platform/index plan/platform/registry
export { registryConfig, registryPaths, registryRestartName } from "../../src/plan/platform/registry.ts";

// plan/platform/index plan/platform/registry-checks
export { registryProblems } from "../../src/plan/platform/registry-checks.ts";

// plan/platform/index plan/platform/safeguards
export { safeguardWarnings } from "../../src/plan/platform/safeguards.ts";

// plan/platform/index plan/platform/storage-checks
export { storageProblems } from "../../src/plan/platform/storage-checks.ts";

// plan/platform/index plan/platform/volume-backup
export { type BackedUpService, boundedName, claimBackup, type ClaimBackup, claimRepository, repositoryPort, volumeBackupName, type VolumeBackupPlan, volumeBackups, volumeBackupTimes } from "../../src/plan/platform/volume-backup.ts";

// plan/platform/index plan/platform/volume-backup-script
export { backupMountPath, untouchedExitCode, volumeBackupScript } from "../../src/plan/platform/volume-backup-script.ts";

// plan/platform/index plan/platform/volume-fill
export { fillMountPath, newPasswords, postgresDirectory as postgresFolder, postgresRelease, volumeFillScript } from "../../src/plan/platform/volume-fill.ts";

// plan/platform/namespaces
export { type NamespaceNeeds, planNamespaces } from "./stack-inputs.ts";

// plan/platform/namespaces plan/security/index plan/security/namespaces
export { digestsLabel, lessRestricted, type PlannedNamespace, podSecurityLabels, signaturesLabel } from "../../src/plan/security/namespaces.ts";

// plan/platform/namespaces plan/security/namespaces
export { lessRestrictedNamespaceRoles as lessRestrictedPlaces } from "../../src/plan/security/namespaces.ts";

// plan/platform/platform-checks
export { namespaceProblems as namespaceProblems$2, type PlatformNeeds as PlatformNeeds$2, platformProblems as platformProblems$2 } from "./stack-inputs.ts";

// plan/platform/quota
export { containerRange, needOf, type QuotaNeeds, quotaOf } from "./stack-inputs.ts";

// plan/platform/quota plan/security/index plan/security/quota
export { agentResources, type ContainerRange, type Quantities, type Quota } from "../../src/plan/security/quota.ts";

// plan/platform/quota plan/security/quota
export type { QuotaOverrides } from "../../src/plan/security/quota.ts";

// plan/platform/registry-checks
export type { RegistrySettings } from "../../src/plan/platform/registry-checks.ts";

// plan/platform/security
export { type AdmissionSettings, admits, planSecurity, refusalsElsewhere, type SecuritySettings } from "./stack-inputs.ts";

// plan/platform/security plan/security/security
export type { SecurityPlan } from "../../src/plan/security/security.ts";

// plan/platform/security-checks
export { type SecurityNeeds, securityProblems } from "./stack-inputs.ts";

// plan/platform/storage-checks
export type { StorageSettings as StorageSettings$2 } from "../../src/plan/platform/storage-checks.ts";

// plan/platform/volume-backup
export { backupApp } from "../../src/plan/platform/volume-backup.ts";

// plan/platform/volume-backup-script
export { restoreMarker } from "../../src/plan/platform/volume-backup-script.ts";

// plan/platform/volume-fill
export type { FilledService } from "../../src/plan/platform/volume-fill.ts";

// plan/problems plan/texts/index plan/texts/problems
export { count, didYouMean, formatProblem, InputError, list, oneProblem, type Problem, problemsBelow, refuse, suggestion } from "../../src/plan/util/problems.ts";

// plan/security/access-roles plan/security/index
export { namespaceRules as namespaceRules$2 } from "../../src/plan/security/access-roles.ts";

// plan/security/index plan/security/pod-security-checks plan/workload/pod-security-checks
export { podSecurityProblems } from "../../src/plan/security/pod-security-checks.ts";

// plan/security/index plan/security/quota
export { needOf as needOf$2, type QuotaInputs as QuotaNeeds$2 } from "../../src/plan/security/quota.ts";

// plan/security/index plan/security/root-users plan/workload/root-users
export { hasUserNamespaces, rootProblems, rootWorkloads, type RuntimeNode } from "../../src/plan/security/root-users.ts";

// plan/security/index plan/security/security
export { admits as admits$2, planSecurity as planSecurity$2, remoteDenials as refusalsElsewhere$2 } from "../../src/plan/security/security.ts";

// plan/security/index plan/security/security-checks
export { securityProblems as securityProblems$2 } from "../../src/plan/security/security-checks.ts";

// plan/security/namespaces
export { type NamespaceInputs as NamespaceNeeds$2, planNamespaces as planNamespaces$2 } from "../../src/plan/security/namespaces.ts";

// plan/security/quota
export { containerRange as containerRange$2, quotaOf as quotaOf$2 } from "../../src/plan/security/quota.ts";

// plan/security/security
export type { AdmissionSettings as AdmissionSettings$2, SecuritySettings as SecuritySettings$2 } from "../../src/plan/security/security.ts";

// plan/security/security-checks
export type { SecurityInputs as SecurityNeeds$2 } from "../../src/plan/security/security-checks.ts";

// plan/shell plan/texts/index plan/texts/shell
export { asRoot, indent, lines, prelude, putFile, shellQuote, shellText, exclusiveLockLines as soleRun } from "../../src/plan/util/shell.ts";

// plan/subnet plan/texts/index plan/texts/subnet
export { type AddressRange, contains, formatAddress, formatSubnet, overlap, parseAddress, parseRange, parseSubnet, part as part$2, size, type Subnet, without } from "../../src/plan/util/subnet.ts";

// plan/texts/bytes plan/texts/index
export { decodeText, UnreadableBytes } from "../../src/plan/util/bytes.ts";

// plan/texts/index plan/texts/json
export { parseJson } from "../../src/plan/util/json.ts";

// plan/texts/index plan/texts/secrets
export { secretIn, secretName } from "../../src/plan/util/secrets.ts";

// plan/texts/index plan/texts/unreadable
export { kindOf, UnreadableText, withoutKubeconfig } from "../../src/plan/util/unreadable.ts";

// plan/texts/index plan/texts/yaml
export { likelyCause as causeAround, kubernetesYaml, parseYaml, parseYamlDocument, parseYamlStream, withUnixLines, yamlValue } from "../../src/plan/util/yaml.ts";

// plan/urls
export { stackUrls, type UrlSettings } from "./stack-inputs.ts";

// plan/urls plan/urls/index plan/urls/urls
export { pageUrls } from "../../src/plan/urls/urls.ts";

// plan/urls plan/urls/urls
export { webApp } from "../../src/plan/urls/urls.ts";

// plan/urls/entrances plan/urls/index
export { type AccessPoint as Entrance, accessPoints as entrances, type AccessPointSettings as EntranceSettings, forwarded } from "../../src/plan/urls/access-points.ts";

// plan/urls/index plan/urls/urls
export { stackUrls as stackUrls$2 } from "../../src/plan/urls/urls.ts";

// plan/urls/urls
export type { UrlSettings as UrlSettings$2 } from "../../src/plan/urls/urls.ts";

// plan/workload/api-rights
export type { PermissionRule as RightsRule$2 } from "../../src/plan/services/api-permissions.ts";

// plan/workload/api-rights plan/workload/index
export { type ApiPermissions as ApiRights, permissionRules as rightsRules } from "../../src/plan/services/api-permissions.ts";

// plan/workload/environment-checks
export { type EnvironmentSettings, serviceVariables } from "../../src/plan/services/environment-checks.ts";

// plan/workload/environment-checks plan/workload/index
export { environmentProblems, type GeneratedSecrets } from "../../src/plan/services/environment-checks.ts";

// plan/workload/hints plan/workload/index
export { serviceHints } from "../../src/plan/services/hints.ts";

// plan/workload/home plan/workload/index
export { homeOf } from "../../src/plan/services/home.ts";

// plan/workload/htpasswd plan/workload/index
export { htpasswd, maxPasswordBytes as longestPasswordBytes } from "../../src/plan/services/htpasswd.ts";

// plan/workload/index
export { scaleOf } from "../../src/plan/services/scaling.ts";
export { workloadProblems } from "../../src/plan/services/workload-checks.ts";
export { servicePortOf as servicePortOf$2 } from "../../src/plan/services/ports.ts";

// plan/workload/index plan/workload/mount-checks
export { type MountedDirectories as MountedFolders, mountProblems } from "../../src/plan/services/mount-checks.ts";

// plan/workload/index plan/workload/placed-files
export { fileKey, placeFiles } from "../../src/plan/services/placed-files.ts";

// plan/workload/index plan/workload/pods-with-data
export { type LiveStatefulSet, podsWithDataProblems, uncountedStatefulSets } from "../../src/plan/services/pods-with-data.ts";

// plan/workload/index plan/workload/port-checks
export { callsWithoutPort } from "../../src/plan/services/port-checks.ts";

// plan/workload/index plan/workload/probes workload/args workload/workload
export { commandTimeoutSeconds, planProbes, type ProbeArgs } from "../../src/plan/services/probes.ts";

// plan/workload/index plan/workload/protocol
export { servesHttp as answersHttp, appProtocolOf } from "../../src/plan/services/protocol.ts";

// plan/workload/index plan/workload/resource-warnings
export { resourceWarnings } from "../../src/plan/services/resource-warnings.ts";

// plan/workload/index plan/workload/resources
export { planResources, type ResourceSettings, serviceResources } from "../../src/plan/services/resources.ts";

// plan/workload/index plan/workload/scaling
export { type AutoscaleSettings, hasPeers, type Scale, scaleMetrics, type ScaleSettings, type WorkloadKind } from "../../src/plan/services/scaling.ts";

// plan/workload/index plan/workload/spread
export { planSpread, type PodHost, podHosts, type Spreading } from "../../src/plan/services/spread.ts";

// plan/workload/index plan/workload/termination
export { planTermination } from "../../src/plan/services/termination.ts";

// plan/workload/index plan/workload/tolerations
export { podTolerations, type TolerationSettings } from "../../src/plan/services/tolerations.ts";

// plan/workload/index plan/workload/user
export { userOf } from "../../src/plan/services/user.ts";

// plan/workload/index plan/workload/versions
export { podSelector, slugOf, versionedName, type VersionSettings, workloadsOf } from "../../src/plan/services/versions.ts";

// plan/workload/index plan/workload/workload workload/volumes
export { podVolumeName, type VolumeSettings, workloadNames, type WorkloadPlan } from "../../src/plan/services/workload.ts";

// plan/workload/index workload/volumes
export { planWorkload, workloadWarnings } from "../../src/plan/services/workload.ts";

// plan/workload/ingress
export { affinityAnnotations as affinityAnnotations$2, routesOf as routesOf$2 } from "./workloads.ts";

// plan/workload/mount-checks
export { fileDirectories as fileFolders } from "../../src/plan/services/mount-checks.ts";

// plan/workload/placed-files
export type { PlacedFiles } from "../../src/plan/services/placed-files.ts";

// plan/workload/port-checks
export { type ListeningService, portProblems } from "../../src/plan/services/port-checks.ts";

// plan/workload/probes workload/args workload/workload
export type { PlannedProbe, PlannedProbes, ProbedService, ProbeHandler as Question } from "../../src/plan/services/probes.ts";

// plan/workload/protocol-checks
export { protocolProblems, type ProtocolSettings as SpokenSettings } from "../../src/plan/services/protocol-checks.ts";

// plan/workload/resources
export type { PlannedResources } from "../../src/plan/services/resources.ts";

// plan/workload/scaling
export { budgetOf, scaleOf as scaleOf$2 } from "./workloads.ts";

// plan/workload/services
export { serviceProblems as serviceProblems$2, type ServiceSettings as ServiceSettings$2 } from "./workloads.ts";

// plan/workload/spread
export { hostsOf, type HostsSettings, type PlacementSettings, type Spread, zonesHold } from "../../src/plan/services/spread.ts";

// plan/workload/termination
export type { Termination } from "../../src/plan/services/termination.ts";

// plan/workload/tolerations
export type { PodToleration } from "../../src/plan/services/tolerations.ts";

// plan/workload/user
export type { ProcessUser } from "../../src/plan/services/user.ts";

// plan/workload/versions
export type { VersionedWorkload } from "../../src/plan/services/versions.ts";

// plan/workload/volume-checks
export { volumeProblems } from "./workloads.ts";
export type { VolumeContext as VolumeSurroundings } from "../../src/plan/services/volume-checks.ts";

// plan/workload/workload
export { hasOneUser, planWorkload as planWorkload$2, type WorkloadSettings, workloadWarnings as workloadWarnings$2 } from "./workloads.ts";

// plan/workload/workload-checks
export { type CheckedWorkload, workloadProblems as workloadProblems$2 } from "./workloads.ts";
export type { WorkloadContext as WorkloadSurroundings } from "../../src/plan/services/workload-checks.ts";

// plan/workloads/autoscalers
export { autoscalersOf, scaledBy } from "../../src/plan/workloads/autoscalers.ts";

// plan/workloads/claim-backups plan/workloads/index
export { stackBackups } from "../../src/plan/workloads/claim-backups.ts";

// plan/workloads/container-needs
export { defaultRequests as defaultNeeds, requestsOfContainer as needsOfContainer } from "../../src/plan/workloads/default-requests.ts";

// plan/workloads/custom-workloads
export { type CustomWorkload, customWorkloads } from "../../src/plan/workloads/custom-workloads.ts";

// plan/workloads/index plan/workloads/volumes
export { namespacesWithVolumes, volumeHolders } from "../../src/plan/workloads/volumes.ts";

// plan/workloads/index plan/workloads/workload-entries
export { workloadEntries } from "../../src/plan/workloads/workload-entries.ts";

// plan/workloads/index plan/workloads/workloads
export { type StackWorkload, stackWorkloads, type WorkloadSources } from "../../src/plan/workloads/workloads.ts";

// plan/workloads/workload-entries
export type { WorkloadEntry } from "../../src/plan/workloads/workload-entries.ts";

// platform/access
export { Access, type AccessArgs } from "../platform/access.ts";

// platform/admission-policies
export { AdmissionPolicies, type AdmissionPoliciesArgs } from "../platform/admission-policies.ts";

// platform/api-program-pod
export { type ApiProgramArgs, apiProgramJob, apiProgramPod, secretWriterRules as writingRules } from "../platform/api-program-pod.ts";

// platform/assigned-users
export { assignUsers } from "../platform/assigned-users.ts";

// platform/certificate
export { certificate, type CertificateArgs } from "../platform/certificate.ts";

// platform/chart
export { Chart, type ChartArgs, renderChart } from "../platform/chart.ts";

// platform/cluster-ui
export { ClusterUi, type ClusterUiArgs } from "../platform/cluster-ui.ts";

// platform/connections
export { type Connectable, type ConnectedArgs, Connections, type ConnectionsArgs } from "../platform/connections.ts";

// platform/container-resources
export { binaryQuantity, containerResources, cpuQuantity, quantities } from "../platform/container-resources.ts";

// platform/critical-pods
export { CriticalPods, type CriticalPodsArgs } from "../platform/critical-pods.ts";

// platform/data-volume
export { claimSpec, dataVolume, type DataVolume } from "../platform/data-volume.ts";

// platform/derive
export { derive } from "../platform/derive.ts";

// platform/exposure
export { exposure } from "./resources.ts";
export type { ExposureArgs } from "../platform/exposure.ts";

// platform/gateway
export { Gateway, type GatewayArgs } from "../platform/gateway.ts";

// platform/generated-secrets
export { GeneratedSecrets as GeneratedSecrets$2, type GeneratedSecretsArgs, type JobLocation as JobPlace } from "../platform/generated-secrets.ts";

// platform/harbor
export { Harbor, type HarborArgs } from "../platform/harbor.ts";

// platform/image-signatures
export { ImageSignatures, type ImageSignaturesArgs } from "../platform/image-signatures.ts";

// platform/ingress-controller
export { IngressController } from "../platform/ingress-controller.ts";

// platform/ingress-controller platform/traefik-pod
export type { IngressControllerArgs } from "../platform/traefik-pod.ts";

// platform/local-path
export { LocalPath, type LocalPathArgs } from "../platform/local-path.ts";

// platform/managed-labels
export { change, labelObjects, managedLabels, ownerLabel, stackLabel } from "../platform/managed-labels.ts";

// platform/manifests
export { createObjects as makeObjects, Manifests, type ManifestsArgs } from "../platform/manifests.ts";

// platform/namespaces
export { Namespaces, type NamespacesArgs } from "../platform/namespaces.ts";

// platform/network-policies
export { NetworkPolicies, type NetworkPoliciesArgs } from "../platform/network-policies.ts";

// platform/part-files
export { configMapVolume, partFiles, secretVolume } from "../platform/part-files.ts";

// platform/part-pods
export { type Mounted as Mounted$2, mountsOf, partAccount, partConfig, partCronJob, partDaemonSet, partDeployment, partMetadata, type PartMetadata, partPod, type PartPod, type PartPods, partStatefulSet, podFailurePolicy, tmpVolume } from "../platform/part-pods.ts";

// platform/pod-budget
export { podBudget } from "../platform/pod-budget.ts";

// platform/pod-restart
export { PodRestart, type PodRestartArgs } from "../platform/pod-restart.ts";

// platform/policy-enforcer
export { PolicyEnforcer, type PolicyEnforcerArgs } from "../platform/policy-enforcer.ts";

// platform/priority-classes
export { PriorityClasses } from "../platform/priority-classes.ts";

// platform/pull-secrets
export { type PullCredentials, PullSecret, type PullSecretArgs, pullWithSecret } from "../platform/pull-secrets.ts";

// platform/quotas
export { Quotas, type QuotasArgs } from "../platform/quotas.ts";

// platform/rbac
export { accountSubjects, type GrantArgs, grantClusterRole, grantRole, rbacGroup } from "../platform/rbac.ts";

// platform/registry
export { Registry, type RegistryArgs } from "../platform/registry.ts";

// platform/restricted
export { foreignContainer, podOfUser, restrictedContainer, restrictedPod, unprivilegedId } from "../platform/restricted.ts";

// platform/secret-copies
export { SecretCopies, type SecretCopiesArgs } from "../platform/secret-copies.ts";

// platform/secret-environment
export { allVariables, fromSecret, opaqueSecret, type SecretEnvironment, secretVariables } from "../platform/secret-environment.ts";

// platform/security-baseline
export { SecurityBaseline, type SecurityBaselineArgs } from "../platform/security-baseline.ts";

// platform/shown-hash
export { publicHash as shownHash } from "../platform/shown-hash.ts";

// platform/traefik-pod
export { classLabel, controllerOf as controllerOf$2, selector } from "../platform/traefik-pod.ts";
export { traefikPod } from "./resources.ts";

// platform/volume-backup
export { VolumeBackup, type VolumeBackupArgs } from "../platform/volume-backup.ts";

// programs/program-text
export { programText } from "../programs/program-text.ts";

// types/kubernetes-fields
export type { ContainerFields, Merged, PodFields } from "../types/kubernetes-fields.ts";

// workload/account
export { makeAccount, needsToken } from "./resources.ts";
export type { AccountArgs } from "../workload/account.ts";

// workload/args
export type { ResourceArgs, VolumeArgs, WorkloadExposureArgs } from "../workload/args.ts";

// workload/args workload/workload
export type { MountArgs, PlacementArgs, SecretArgs, TolerationArgs, VersionArgs, WorkloadArgs } from "../workload/args.ts";

// workload/container-process workload/process
export { type ProcessArgs, processOf } from "../workload/container-process.ts";

// workload/controller
export { type ControllerParts, makeController } from "./resources.ts";
export type { Controller } from "../workload/controller.ts";

// workload/environment
export { environment, inOrder } from "../workload/environment.ts";

// workload/files
export { workloadFiles } from "./resources.ts";

// workload/files workload/workload-files
export type { WorkloadFiles } from "../workload/workload-files.ts";

// workload/ingress
export { type GatewayReference, ServiceIngress, type ServiceIngressArgs } from "../workload/ingress.ts";

// workload/ingresses
export { Ingresses, type IngressesArgs } from "../workload/ingresses.ts";

// workload/pod-template
export { podTemplate } from "./resources.ts";
export { mergedPod, type PodParts } from "../workload/pod-template.ts";
export { roleLabel } from "./removed-workloads.ts";

// workload/scaling
export { makeScaling } from "./resources.ts";

// workload/service
export { outsideServiceArgs, peersArgs, serviceArgs, versionServiceArgs } from "../workload/service.ts";

// workload/tracing
export { authorityDirectories as authorityFolders, tracing } from "../workload/tracing.ts";

// workload/volumes
export { claimedVolumes } from "./resources.ts";
export { claimTemplates } from "../workload/volumes.ts";
export { hasOneUser as hasOneUser$2, type WorkloadSettings as WorkloadSettings$2 } from "../../src/plan/services/workload.ts";

// workload/workload
export { Workload } from "../workload/workload.ts";

// workload/workload-files
export { workloadFiles as workloadFiles$2 } from "../workload/workload-files.ts";
