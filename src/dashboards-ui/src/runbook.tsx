import { Alert, Box } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { useEffect } from "react";
import { useParams } from "react-router-dom";
import Markdown from "./panels/markdown.tsx";
import { readText } from "./site.tsx";

/** A page of docs/runbooks. */
export default function Runbook() {
  const { page = "" } = useParams();
  const { data, error } = useQuery({ queryKey: ["runbook", page], queryFn: () => readText(page) });
  useEffect(() => {
    document.title = /^# (.*)/.exec(data ?? "")?.[1] ?? "Runbook";
  }, [data]);
  if (error !== null) return <Alert severity="error">{`This page has no ${page}: see docs/runbooks.`}</Alert>;
  return (
    <Box
      sx={{ maxWidth: 900, py: 2, "& pre, & table": { display: "block", overflowX: "auto" }, "& td, & th": { p: 0.5 } }}
    >
      {/* Runbooks link to each other, which works here, and to other documents, which are not here. */}
      <Markdown text={(data ?? "").replaceAll(/\[([^\]]+)\]\(\.\.\/([^)#]+)[^)]*\)/g, "$1 (docs/$2)")} />
    </Box>
  );
}
