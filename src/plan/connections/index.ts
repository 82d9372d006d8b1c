export { challengeNamespaceRoles, solverRepository } from "./challenge-connections.ts";
export { connectionProblems } from "./connections-checks.ts";
export { connectionIndex, type ConnectionPlan, planConnections } from "./connections.ts";
export { receiverPorts } from "./monitoring-connections.ts";
export { type PolicyPeer, type PlannedPolicy, planNetworkPolicies, type PolicySpec } from "./network-policies.ts";
export { platformConnections } from "./platform-connections.ts";
export { remoteCalls, type IngressPolicy, refusalOf } from "./refused-calls.ts";
export { searchesOf } from "./searches.ts";
export { type ConnectablePods, connectPods, type OtherPods, type PodConnections } from "./workload-connections.ts";
