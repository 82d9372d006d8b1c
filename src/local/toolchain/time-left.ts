import { count } from "../../plan/util/index.ts";
import type { ToolchainPartName } from "./parts.ts";

/**
 * Seconds to build each component in parallel with another, on two CPUs with an empty cache, in the order of a first `npm start`: shared
 * packages count towards the first component that needs them. From `npm run bench -- start --cold`.
 */
const defaultSeconds: Partial<Record<ToolchainPartName, number>> = {
  kubernetes: 342,
  registry: 85,
  etcd: 65,
  "control-plane": 126,
  coredns: 132,
  "local-path-provisioner": 119,
  "kube-network-policies": 18,
  alertmanager: 80,
  prometheus: 143,
  "victoria-logs": 66,
  "opentelemetry-collector": 107,
  "kube-state-metrics": 97,
  "node-exporter": 23,
  "blackbox-exporter": 13,
  "metrics-server": 37,
  caddy: 55,
};
const ofOthers = 60;

/** Estimates the remaining build time, from the speed of this machine compared with a typical one. */
export class TimeLeft {
  readonly #parts = new Set<ToolchainPartName>();
  #took = 0;
  #usual = 0;

  expect(parts: Iterable<ToolchainPartName>): void {
    for (const part of parts) this.#parts.add(part);
  }

  /** @param seconds build time; undefined if no build was needed */
  done(part: ToolchainPartName, seconds?: number): void {
    if (!this.#parts.delete(part) || seconds === undefined) return;
    this.#took += seconds;
    this.#usual += defaultSeconds[part] ?? ofOthers;
  }

  /** Such as "left: 9 programs, about 12 min"; empty if nothing is left. Machines differ too much for a time before the first build has ended. */
  toString(): string {
    if (this.#parts.size === 0) return "";
    const left = `left: ${count(this.#parts.size, "program")}`;
    if (this.#usual === 0) return left;
    const defaults = [...this.#parts].reduce((sum, part) => sum + (defaultSeconds[part] ?? ofOthers), 0);
    return `${left}, about ${Math.ceil((defaults * this.#took) / this.#usual / 2 / 60)} min`;
  }
}
