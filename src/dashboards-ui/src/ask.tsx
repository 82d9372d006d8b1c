import { Box, Button, Typography, useTheme } from "@mui/material";
import { PromQLExtension } from "@prometheus-io/codemirror-promql";
import CodeMirror, { EditorView, keymap, Prec } from "@uiw/react-codemirror";
import { useEffect, useMemo, useState } from "react";
import { useSearchParams } from "react-router-dom";
import { DashboardView } from "./dashboard-view.tsx";
import { prometheusUrl } from "./prometheus-url.tsx";
import { translate } from "./translate/dashboard.ts";
import type { GrafanaDashboard } from "./translate/grafana.ts";

/** Completes names of metrics, labels and functions, and marks mistakes. */
const promql = new PromQLExtension().setComplete({ remote: { url: prometheusUrl, httpMethod: "GET" } }).asExtension();

/** Runs any PromQL query, and shows a graph and a table of the latest values. */
export default function Ask() {
  const [params, setParams] = useSearchParams();
  const query = params.get("query") ?? "";
  const [text, setText] = useState(query);
  useEffect(() => {
    document.title = "Ask Prometheus";
    setText(query);
  }, [query]);
  const ask = (asked: string) => {
    params.set("query", asked.trim());
    setParams(params);
  };
  const { palette } = useTheme();
  const extensions = useMemo(
    () => [
      promql,
      EditorView.lineWrapping,
      EditorView.contentAttributes.of({ "aria-label": "PromQL" }),
      // After those of the completion, which takes Enter while its list is open.
      Prec.high(
        keymap.of([
          {
            key: "Enter",
            run: ({ state }) => {
              ask(state.doc.toString());
              return true;
            },
          },
        ]),
      ),
    ],
    [params],
  );
  return (
    <>
      <Box
        component="form"
        onSubmit={(event) => {
          event.preventDefault();
          ask(text);
        }}
        sx={{ display: "flex", gap: 1, alignItems: "flex-start", px: 2, pt: 2 }}
      >
        <Box
          sx={{
            flex: 1,
            minWidth: 0,
            border: 1,
            borderColor: "divider",
            borderRadius: 1,
            overflow: "hidden",
            "& .cm-editor": { fontSize: 14 },
            "& .cm-content": { py: 1.25 },
            "& .cm-focused": { outline: "none" },
          }}
        >
          <CodeMirror
            value={text}
            onChange={setText}
            autoFocus
            theme={palette.mode}
            basicSetup={{ lineNumbers: false, foldGutter: false, highlightActiveLine: false }}
            extensions={extensions}
            placeholder="sum by (namespace) (rate(container_cpu_usage_seconds_total[5m]))"
          />
        </Box>
        <Button type="submit" variant="contained">
          Ask
        </Button>
      </Box>
      {query === "" ? (
        <Typography color="text.secondary" sx={{ px: 2, pt: 2 }}>
          Ask in PromQL. Enter asks; Shift and Enter begin a new line.
        </Typography>
      ) : (
        <DashboardView key={query} dashboard={translate(answerTo(query))} />
      )}
    </>
  );
}

function answerTo(expr: string): GrafanaDashboard {
  const targets = [{ refId: "A", expr }];
  return {
    uid: "ask",
    title: "Answer",
    time: { from: "now-1h" },
    panels: [
      { type: "timeseries", title: "Over time", gridPos: { x: 0, y: 0, w: 24, h: 12 }, targets },
      { type: "table", title: "Now", gridPos: { x: 0, y: 12, w: 24, h: 12 }, targets },
    ],
  };
}
