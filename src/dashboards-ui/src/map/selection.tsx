import { Box, Link, Typography } from "@mui/material";
import { Link as RouterLink } from "react-router-dom";
import { PodLinks } from "../pod-links.tsx";
import { useSite } from "../site.tsx";
import { type MapNode, serviceKeys } from "./graph.ts";
import { describe } from "./node-box.tsx";
import type { Known, NodeState } from "./node-state.ts";

interface SelectionProps {
  readonly node: MapNode;
  readonly state: NodeState;
  readonly known: Known | undefined;
}

/** The selected node in words, with links to its dashboards and its logs. */
export function Selection({ node, state, known }: SelectionProps) {
  const { dashboards, links, stack } = useSite();
  const keys = serviceKeys(node);
  const isOwn = (namespace = "", service = "") => keys.includes(`${namespace}/${service}`);
  const served = known?.services.find(({ namespace, name, requests }) => requests && isOwn(namespace, name));
  const database = known?.measured.databasesUp.find(({ labels }) => isOwn(labels["namespace"], labels["service"]));
  const job = node.workloads.find(({ kind }) => kind === "Job" || kind === "CronJob");
  const targets = [
    served && { title: "Requests", uid: "quorum-workloads", namespace: served.namespace, service: served.name },
    database && {
      title: "Database",
      uid: "quorum-databases",
      namespace: database.labels["namespace"] ?? "",
      service: node.name,
    },
    job && { title: "Jobs", uid: "quorum-jobs", namespace: job.namespace, service: undefined },
  ].flatMap((target) => (target !== undefined && dashboards.some(({ uid }) => uid === target.uid) ? [target] : []));
  return (
    <Box sx={{ display: "flex", flexWrap: "wrap", columnGap: 2, mb: 1, typography: "body2" }}>
      <span>{describe(node, state)}</span>
      {targets.map(({ title, uid, namespace, service }) => {
        const variables = { "var-namespace": namespace, ...(service !== undefined && { "var-service": service }) };
        return (
          <Link key={uid} component={RouterLink} to={`/d/${uid}?${new URLSearchParams(variables)}`}>
            {title}
          </Link>
        );
      })}
      <PodLinks workloads={node.workloads} />
      {links.logs === undefined && node.workloads.length > 0 && (
        <Typography variant="body2" color="text.secondary">
          Logs: <code>{`npx quorum logs ${node.name} --stack ${stack.name}`}</code>
        </Typography>
      )}
    </Box>
  );
}
