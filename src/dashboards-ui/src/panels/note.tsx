import { Box, Link, Typography } from "@mui/material";
import type { PanelPlugin, PanelProps } from "@perses-dev/plugin-system";
import { useReplaceVariablesInString } from "@perses-dev/plugin-system";
import { lazy, Suspense } from "react";
import { useSite } from "../site.tsx";
import type { NoteSpec } from "../translate/panels.ts";

const Markdown = lazy(() => import("./markdown.tsx"));

function NotePanel({ spec: { text, markdown, see, query } }: PanelProps<NoteSpec>) {
  const { links } = useSite();
  const words = useReplaceVariablesInString(text) ?? "";
  const address = see === undefined ? undefined : links[see];
  if (markdown)
    return (
      <Suspense>
        <Markdown text={words} />
      </Suspense>
    );
  return (
    <Box sx={{ p: 2 }}>
      <Typography>{words}</Typography>
      {address !== undefined && (
        <Typography sx={{ mt: 1 }}>
          <Link href={address} target="_blank" rel="noopener">
            Open {see}
          </Link>
        </Typography>
      )}
      {query !== undefined && (
        <Typography
          component="pre"
          color="text.secondary"
          sx={{ mt: 1, whiteSpace: "pre-wrap", fontFamily: "monospace" }}
        >
          {query}
        </Typography>
      )}
    </Box>
  );
}

export const Note: PanelPlugin<NoteSpec> = {
  PanelComponent: NotePanel,
  createInitialOptions: () => ({ text: "", markdown: false }),
};
