import { Box } from "@mui/material";
import DOMPurify from "dompurify";
import { marked } from "marked";
import { useMemo } from "react";

/** Sanitized Markdown, as in Grafana's text panel. */
export default function Markdown({ text }: { readonly text: string }) {
  const html = useMemo(() => DOMPurify.sanitize(marked.parse(text, { async: false })), [text]);
  return (
    <Box
      sx={{ px: 2, height: "100%", overflow: "auto", "& a": { color: "primary.main" } }}
      dangerouslySetInnerHTML={{ __html: html }}
    />
  );
}
