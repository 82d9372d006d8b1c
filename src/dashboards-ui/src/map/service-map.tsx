import { Alert, Autocomplete, Box, Button, TextField, Typography } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useEffect, useMemo, useRef } from "react";
import { useSearchParams } from "react-router-dom";
import { Part } from "../part.tsx";
import { readData } from "../site.tsx";
import { ask, lastState, refetchInterval } from "../stack.tsx";
import { Drawing } from "./drawing.tsx";
import { around, type Graph, type MapNode } from "./graph.ts";
import { NodeBox } from "./node-box.tsx";
import { type Known, nodeState } from "./node-state.ts";
import { measure } from "./queries.ts";
import { Selection } from "./selection.tsx";
import { edgeState, trafficOf } from "./traffic.ts";

/** With more nodes or edges, their details are shown only around the selected node. */
const mostDetailed = 15;
/** With more nodes or edges, the layout would block the page for seconds. */
const mostDrawn = 250;

/** Each is undefined while Prometheus does not answer. */
type Overview = { readonly [Key in "workloads" | "services"]: Known[Key] | undefined };

/** The overview's map, if the stack has one. */
export function ServiceMap(overview: Overview) {
  const queryFn = () => readData<Graph | null>("map.json");
  const { data: graph } = useQuery({ queryKey: ["map"], queryFn, refetchInterval });
  if (!graph || graph.nodes.length === 0) return null;
  return (
    <Part title="Map">
      <MeasuredMap graph={graph} {...overview} />
    </Part>
  );
}

function MeasuredMap({ graph, workloads, services }: Overview & { readonly graph: Graph }) {
  const queryFn = async () => measure(ask, await lastState());
  const { data: measured, error } = useQuery({ queryKey: ["measurements"], queryFn, refetchInterval });
  const known = useMemo(
    (): Known | undefined =>
      error === null && measured && workloads && services
        ? { workloads, services, measured, traffic: trafficOf(graph, measured) }
        : undefined,
    [graph, workloads, services, measured, error],
  );
  const [selected, select] = useSelection(graph);
  const shown = useMemo(() => (selected === undefined ? graph : around(graph, selected.id)), [graph, selected]);
  const sizeOf = ({ nodes, edges }: Graph) => Math.max(nodes.length, edges.length);
  const isLarge = sizeOf(graph) > mostDetailed;
  const isDetailed = !isLarge || selected !== undefined;
  const boxOf = (node: MapNode) => (
    <NodeBox
      key={node.id}
      node={node}
      state={nodeState(node, known)}
      isDetailed={isDetailed}
      isSelected={node === selected}
      onSelect={() => select(node === selected ? undefined : node)}
    />
  );
  const failingCallers = new Set(
    graph.edges.filter((edge) => edgeState(edge, known?.traffic).level === "bad").map(({ from }) => from),
  );
  const hasFault = (node: MapNode) =>
    failingCallers.has(node.id) || ["bad", "warning"].includes(nodeState(node, known).level);
  return (
    <>
      {/* The overview itself reports that Prometheus is down. */}
      {error instanceof Error && workloads !== undefined && <Alert severity="error">{error.message}</Alert>}
      <Box sx={{ display: "flex", flexWrap: "wrap", alignItems: "center", gap: 1, mb: 1, "&:empty": { mb: 0 } }}>
        {isLarge && (
          <Autocomplete
            size="small"
            options={graph.nodes}
            value={selected ?? null}
            getOptionKey={({ id }) => id}
            getOptionLabel={({ name }) => name}
            onChange={(_, node) => select(node ?? undefined)}
            renderInput={(input) => <TextField {...input} label="Find a service" />}
            sx={{ width: 220 }}
          />
        )}
        {selected !== undefined && (
          <Button size="small" variant="outlined" onClick={() => select(undefined)}>
            Show all
          </Button>
        )}
        {!isDetailed &&
          graph.nodes.filter(hasFault).map((node) => (
            <Button key={node.id} size="small" variant="outlined" color="error" onClick={() => select(node)}>
              {`! ${node.name}`}
            </Button>
          ))}
      </Box>
      {selected !== undefined && <Selection node={selected} state={nodeState(selected, known)} known={known} />}
      {selected === undefined && sizeOf(graph) > mostDrawn ? (
        <Typography color="text.secondary">The stack is too large to draw at once, so select a service.</Typography>
      ) : (
        <Drawing graph={shown} traffic={known?.traffic} isDetailed={isDetailed} boxOf={boxOf} />
      )}
      <Typography variant="body2" color="text.secondary" sx={{ mt: 0.5 }}>
        Arrows are declared connections; dashed ones are not measured. Numbers cover five minutes; durations are 95th
        percentiles. Select a box for its {isLarge && "numbers, "}dashboards and logs.
        {graph.isUnenforced && <b> Nothing enforces NetworkPolicies here, so pods can open other connections too.</b>}
      </Typography>
    </>
  );
}

/** The selected node is in the URL, so that the browser's history and links keep it. */
function useSelection(graph: Graph): [MapNode | undefined, (node: MapNode | undefined) => void] {
  const [params, setParams] = useSearchParams();
  const selected = graph.nodes.find(({ id }) => id === params.get("node"));
  const focused = useRef<string>(undefined);
  // A new layout can move the pressed button out of sight, or remove it.
  useEffect(() => {
    if (focused.current === undefined) return;
    document.querySelector<HTMLElement>(`[data-node="${CSS.escape(focused.current)}"]`)?.focus();
    focused.current = undefined;
  }, [selected]);
  const select = (node: MapNode | undefined): void => {
    focused.current = (node ?? selected)?.id;
    if (node === undefined) params.delete("node");
    else params.set("node", node.id);
    setParams(params);
  };
  return [selected, select];
}
