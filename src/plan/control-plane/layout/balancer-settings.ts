/** The load balancer that gives the API servers a single address. */
export type BalancerSettings =
  | {
      /** An external load balancer, or a DNS name with the address of every API server, set in quorum:controlPlane.endpoint. */
      readonly kind: "given";
    }
  | {
      /**
       * HAProxy on every control-plane host forwards connections to the API servers that are ready; keepalived (VRRP)
       * assigns the virtual address to one of these hosts.
       */
      readonly kind: "haproxy";
      /** Virtual IPv4 address: in the hosts' network, and not used by any machine. */
      readonly address: string;
      /**
       * Port of HAProxy on the virtual address. It shares hosts with API servers, so 6443 is in use; it is not root, so
       * 1024 or more.
       *
       * A stack file has 8443 by default.
       */
      readonly port: number;
      /** Network interface that gets the address. @default the one that has the host's own address */
      readonly interface?: string | undefined;
      /** VRRP's virtual router id, 1 to 255: unique on that network. @default the last number of the address */
      readonly routerId?: number | undefined;
    }
  | {
      /**
       * kube-vip on every control-plane host: the holder of a Lease has the virtual address. It provides failover, but
       * no load balancing.
       */
      readonly kind: "kube-vip";
      /** Virtual IPv4 address: in the hosts' network, and not used by any machine. */
      readonly address: string;
      /** Network interface that gets the address. @default the one that has the host's own address */
      readonly interface?: string | undefined;
    };

/** A load balancer that quorum runs on the hosts. */
export type OwnBalancer = Exclude<BalancerSettings, { kind: "given" }>;

/** A host that can hold the virtual address. */
export interface BalancerHost {
  readonly name: string;
  readonly address: string;
  /** VRRP priority: the healthy host with the highest value has the address. */
  readonly priority: number;
}

/** An API server that HAProxy forwards connections to. */
export interface BalancedServer {
  /** The host's name, with a number for a second API server on the same host. */
  readonly name: string;
  readonly host: string;
  readonly address: string;
  readonly port: number;
}

/** The load balancer that runs on the control-plane hosts. */
export interface BalancerPlan {
  readonly kind: "haproxy" | "kube-vip";
  readonly address: string;
  readonly port: number;
  /** Undefined: each host detects its own. */
  readonly interface: string | undefined;
  /** Readiness endpoint of the API servers. */
  readonly readyPath: string;
  readonly routerId: number;
  /** Whether HAProxy exposes metrics on each host's address: `quorum:controlPlane.metrics`. */
  readonly metrics: boolean;
  /** By name. */
  readonly hosts: readonly BalancerHost[];
  /** By host. */
  readonly servers: readonly BalancedServer[];
}
