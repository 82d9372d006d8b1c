import { Link } from "@mui/material";
import { Link as RouterLink } from "react-router-dom";
import { podsOf } from "./alert-links.ts";
import { useSite } from "./site.tsx";
import type { Workload } from "./stack.tsx";

/**
 * Links to the dashboard and the logs of some workloads' pods.
 *
 * @param workloads of one namespace
 */
export function PodLinks({
  workloads: all,
}: {
  readonly workloads: readonly Pick<Workload, "kind" | "namespace" | "name">[];
}) {
  const { links } = useSite();
  const namespace = all[0]?.namespace;
  if (namespace === undefined) return null;
  const query = `{namespace="${namespace}",pod=~"${all.map(({ kind, name }) => podsOf(kind, name)).join("|")}"}`;
  // The dashboard knows a one-off job only by the name of its run.
  const names = all.filter(({ kind }) => kind !== "Job").map(({ name }) => name);
  const variables = { "var-namespace": namespace, "var-workload": names.join() };
  return (
    <>
      {names.length > 0 && (
        <Link component={RouterLink} to={`/d/quorum-pods?${new URLSearchParams(variables)}`}>
          Pods
        </Link>
      )}
      {links.logs !== undefined && (
        <Link href={`${links.logs}?#/?${new URLSearchParams({ query })}`} target="_blank" rel="noopener">
          Logs
        </Link>
      )}
    </>
  );
}
