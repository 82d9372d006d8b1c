import { Box } from "@mui/material";
import type { MapNode } from "./graph.ts";
import { lineHeight, nodeSize } from "./layout.tsx";
import type { Level, NodeState } from "./node-state.ts";

const looks: Readonly<Record<Level, { readonly symbol: string; readonly color: string }>> = {
  bad: { symbol: "✕", color: "error.main" },
  warning: { symbol: "!", color: "warning.main" },
  unknown: { symbol: "?", color: "text.secondary" },
  good: { symbol: "✓", color: "success.main" },
  idle: { symbol: "–", color: "text.secondary" },
};

const kindNames: Readonly<Record<MapNode["kind"], string>> = {
  visitors: "",
  service: "service",
  database: "database",
  job: "job",
  manifests: "manifests",
  namespace: "other namespace",
  host: "outside host",
};

/** All that is known of a node, of which its box may show only the beginning. */
export function describe({ name, kind }: MapNode, { findings, versions }: NodeState): string {
  const shares = versions.map((one) => `${one.name}: ${one.share && `${one.share} of calls, `}${one.pods}`);
  return kind === "visitors" ? name : `${kindNames[kind]} ${name}: ${[...findings, ...shares].join("; ")}`;
}

interface NodeBoxProps {
  readonly node: MapNode;
  readonly state: NodeState;
  readonly isDetailed: boolean;
  readonly isSelected: boolean;
  readonly onSelect: () => void;
}

/** A node as a button. Its symbol and its words tell its state, and its color only repeats them. */
export function NodeBox({ node, state, isDetailed, isSelected, onSelect }: NodeBoxProps) {
  const { level, findings, versions } = state;
  const { symbol, color } = looks[level];
  const isFaulty = level === "bad" || level === "warning";
  return (
    <Box
      component="button"
      type="button"
      data-node={node.id}
      aria-label={describe(node, state)}
      aria-pressed={isSelected}
      title={describe(node, state)}
      onClick={onSelect}
      sx={{
        ...nodeSize(node, isDetailed),
        display: "block",
        px: 1,
        py: 0,
        typography: "body2",
        fontSize: 12,
        lineHeight: `${lineHeight}px`,
        textAlign: "left",
        cursor: "pointer",
        color: "text.primary",
        bgcolor: isSelected ? "action.selected" : "background.default",
        border: isFaulty ? 2 : 1,
        borderStyle: node.workloads.length === 0 ? "dashed" : "solid",
        borderColor: isFaulty ? color : "text.secondary",
        borderRadius: node.kind === "database" ? "50% / 8px" : node.kind === "job" ? 0 : "6px",
        "&:focus-visible": { outline: 3, outlineColor: "primary.main", outlineOffset: -3 },
        "& > span": { display: "flex", gap: 0.75, whiteSpace: "nowrap" },
        "& .cut": { flex: 1, overflow: "hidden", textOverflow: "ellipsis" },
      }}
    >
      <span>
        {node.kind !== "visitors" && (
          <Box component="b" sx={{ color }}>
            {symbol}
          </Box>
        )}
        <b className="cut">{node.name}</b>
        {isDetailed && node.kind !== "service" && (
          <Box component="span" sx={{ color: "text.secondary" }}>
            {kindNames[node.kind]}
          </Box>
        )}
      </span>
      {findings.slice(0, isDetailed ? 2 : 1).map((finding) => (
        <span key={finding}>
          <span className="cut">{finding}</span>
        </span>
      ))}
      {isDetailed &&
        versions.map(({ name, share, pods }) => (
          <span key={name}>
            <span className="cut">{name}</span>
            <b>{share}</b>
            <Box component="span" sx={{ color: "text.secondary" }}>
              {pods}
            </Box>
          </span>
        ))}
    </Box>
  );
}
