import { Link, Typography } from "@mui/material";
import type { OptionsEditorProps } from "@perses-dev/plugin-system";
import { Link as RouterLink } from "react-router-dom";
import type { PrometheusQuery } from "./translate/perses.ts";

/** The query of a panel in its menu, with a link to edit it. */
export function QueryText({ value: { query } }: OptionsEditorProps<PrometheusQuery>) {
  return (
    <>
      <Typography component="pre" sx={{ whiteSpace: "pre-wrap", fontFamily: "monospace", m: 0 }}>
        {query}
      </Typography>
      <Link component={RouterLink} to={`/ask?${new URLSearchParams({ query })}`}>
        Ask this with changes
      </Link>
    </>
  );
}
