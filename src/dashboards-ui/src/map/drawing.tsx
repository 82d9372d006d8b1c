import { Box, useTheme } from "@mui/material";
import { type ReactNode, useMemo, useState } from "react";
import { edgeKey, type Graph, type MapNode } from "./graph.ts";
import { type Layout, layOut, lineHeight } from "./layout.tsx";
import { type EdgeState, edgeState, type Traffic } from "./traffic.ts";

/** A wider map scrolls, as smaller letters would be hard to read. */
const minScale = 0.8;

interface DrawingProps {
  readonly graph: Graph;
  readonly traffic: Traffic | undefined;
  readonly isDetailed: boolean;
  readonly boxOf: (node: MapNode) => ReactNode;
}

/** The nodes with their edges, and below them those that have none. */
export function Drawing({ graph, traffic, isDetailed, boxOf }: DrawingProps) {
  const { width, height, nodes, edges } = useMemo(() => layOut(graph, isDetailed), [graph, isDetailed]);
  const [pointedAt, setPointedAt] = useState<string>();
  const { palette } = useTheme();
  const colors = { good: palette.text.primary, bad: palette.error.main, unknown: palette.text.secondary };
  const names = new Map(graph.nodes.map(({ id, name }) => [id, name]));
  const placed = new Set(nodes.map(({ node }) => node.id));
  const isTraced = pointedAt !== undefined && placed.has(pointedAt) && !isDetailed;
  return (
    <Box sx={{ overflow: "auto", maxHeight: 1200 }}>
      {edges.length > 0 && (
        <svg
          viewBox={`0 0 ${width} ${height}`}
          style={{ display: "block", maxWidth: width, minWidth: minScale * width }}
        >
          {Object.entries(colors).map(([level, color]) => (
            <marker
              key={level}
              id={`arrow-${level}`}
              markerUnits="userSpaceOnUse"
              markerWidth={8}
              markerHeight={8}
              refX={8}
              refY={4}
              orient="auto"
            >
              <path d="M0,0L8,4L0,8z" fill={color} />
            </marker>
          ))}
          {edges.map((line) => {
            const { from, to } = line.edge;
            const state = edgeState(line.edge, traffic);
            const isProminent = isTraced ? from === pointedAt || to === pointedAt : isDetailed || state.level === "bad";
            return (
              <g
                key={edgeKey(line.edge)}
                role="img"
                color={colors[state.level]}
                opacity={isProminent ? 1 : isTraced ? 0.1 : 0.45}
              >
                <title>{`${names.get(from)} → ${names.get(to)}: ${state.lines.join(", ")}`}</title>
                <Edge {...line} state={state} isDetailed={isDetailed} />
              </g>
            );
          })}
          {/* The Tab key follows the columns. */}
          {nodes
            .toSorted((a, b) => a.area.x + a.area.width / 2 - b.area.x - b.area.width / 2 || a.area.y - b.area.y)
            .map(({ node, area }) => (
              <foreignObject
                key={node.id}
                {...area}
                onMouseEnter={() => setPointedAt(node.id)}
                onMouseLeave={() => setPointedAt(undefined)}
                onFocus={() => setPointedAt(node.id)}
                onBlur={() => setPointedAt(undefined)}
              >
                {boxOf(node)}
              </foreignObject>
            ))}
        </svg>
      )}
      <Box sx={{ display: "flex", flexWrap: "wrap", gap: 1, p: 0.5 }}>
        {graph.nodes.filter(({ id }) => !placed.has(id)).map(boxOf)}
      </Box>
    </Box>
  );
}

type EdgeProps = Layout["edges"][number] & { readonly state: EdgeState; readonly isDetailed: boolean };

function Edge({ path, label, state: { level, lines }, isDetailed }: EdgeProps) {
  const { palette } = useTheme();
  // One line is above the edge, and the others are below it.
  const baselineOf = (index: number) => (index === 0 ? -5 : index * (lineHeight - 3));
  return (
    <>
      <path
        d={path}
        fill="none"
        stroke="currentColor"
        strokeWidth={level === "bad" ? 3 : 1}
        strokeDasharray={level === "unknown" ? "4 3" : undefined}
        markerEnd={`url(#arrow-${level})`}
      />
      {isDetailed &&
        lines.map((line, index) => (
          <text
            key={line}
            x={label.x + label.width / 2}
            y={label.y + label.height / 2 + baselineOf(index)}
            textAnchor="middle"
            fontSize={12}
            fill="currentColor"
            stroke={palette.background.default}
            strokeWidth={4}
            paintOrder="stroke"
          >
            {line}
          </text>
        ))}
    </>
  );
}
