import type { clusterRecordSchema } from "../../config/schema/cluster-record.ts";
import type { ValueOf } from "../../config/schema/slice.ts";

/** Facts about an existing cluster that a stack's plan depends on: the content of `cluster.<stack>.yaml`. */
export type ClusterRecord = Omit<ValueOf<typeof clusterRecordSchema>, "format" | "id" | "monitoring" | "scrape">;

/** StorageClasses or IngressClasses. */
export type Classes = NonNullable<ClusterRecord["storageClasses"]>;

/** Settings of Cilium with which Istio's proxies get no traffic. */
export type CiliumSettings = NonNullable<ClusterRecord["cilium"]>;

/** An istiod, by the label with which a namespace selects it. It has no namespace if it runs outside the cluster. */
export type RecordedIstio = NonNullable<ClusterRecord["istio"]>[number];

/** DNS servers in addition to the pods with the label `k8s-app: kube-dns`. */
export type DnsServers = ClusterRecord["dns"];
