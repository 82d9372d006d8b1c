import {
  Link,
  Table as MuiTable,
  TableBody,
  TableCell,
  TableContainer,
  TableHead,
  TableRow,
  TableSortLabel,
  Typography,
} from "@mui/material";
import { type FormatOptions, formatValue, type TimeSeriesData } from "@perses-dev/core";
import { type PanelPlugin, type PanelProps, replaceVariables, useAllVariableValues } from "@perses-dev/plugin-system";
import { useMemo, useState } from "react";
import { Link as RouterLink, useLocation } from "react-router-dom";
import { linkTo } from "../translate/links.ts";
import { cellLook, type TableColumn, type TableRow as Row, tableRows, type TableSpec } from "../translate/table.ts";
import { orReason } from "./reason.tsx";

/** Maximum number of rows, as more would make the page slow. */
const mostRows = 500;

type TableProps = PanelProps<TableSpec, TimeSeriesData>;

function TablePanel({ spec, queryResults, contentDimensions }: TableProps) {
  const { columns, rows } = useMemo(
    () =>
      tableRows(
        queryResults.map(({ data }) =>
          data.series.map(({ labels = {}, values }) => ({ labels, value: values.at(-1)?.[1] ?? NaN })),
        ),
        spec,
      ),
    [queryResults, spec],
  );
  const [sort, setSort] = useState(spec.sort);
  const sorted = useMemo(() => {
    const column = columns.find(({ name }) => name === sort?.column);
    if (column === undefined || sort === undefined) return rows;
    const order = sort.descending ? -1 : 1;
    return rows.toSorted((a, b) => order * compared(a[column.id], b[column.id]));
  }, [columns, rows, sort]);
  return (
    <TableContainer sx={{ height: contentDimensions?.height }}>
      <MuiTable size="small" stickyHeader sx={{ "& th, & td": { px: 1, lineHeight: 1.3 } }}>
        <TableHead>
          <TableRow>
            {columns.map(({ id, name, numeric, look }) => (
              <TableCell key={id} align={numeric ? "right" : "left"} sx={{ width: look.width }}>
                <TableSortLabel
                  active={sort?.column === name}
                  direction={sort?.column === name && sort.descending ? "desc" : "asc"}
                  onClick={() => {
                    setSort({ column: name, descending: sort?.column === name ? !sort.descending : numeric });
                  }}
                >
                  {name}
                </TableSortLabel>
              </TableCell>
            ))}
          </TableRow>
        </TableHead>
        <TableBody>
          {sorted.slice(0, mostRows).map((row, index) => (
            <TableRow key={index} hover>
              {columns.map((column) => (
                <Cell key={column.id} column={column} row={row} />
              ))}
            </TableRow>
          ))}
        </TableBody>
      </MuiTable>
      {sorted.length > mostRows && (
        <Typography color="text.secondary" sx={{ p: 1 }}>
          {mostRows} of {sorted.length} rows: choose less above, or sort by another column.
        </Typography>
      )}
    </TableContainer>
  );
}

function compared(a: string | number = "", b: string | number = ""): number {
  return typeof a === "number" && typeof b === "number" ? a - b : String(a).localeCompare(String(b));
}

function Cell({ column, row }: { readonly column: TableColumn; readonly row: Row }) {
  const { id, numeric, look } = column;
  const value = row[id] ?? "";
  const { text, color } = cellLook(value, look);
  const shown = text ?? written(value, column);
  const background = look.colored === "background" ? color : undefined;
  return (
    <TableCell
      align={numeric ? "right" : "left"}
      sx={{ color: background === undefined ? color : "#fff", backgroundColor: background, whiteSpace: "nowrap" }}
    >
      {look.links?.length && value !== "" ? <Links column={column} row={row} shown={shown} /> : shown}
    </TableCell>
  );
}

function written(value: string | number, { look: { format, factor = 1 } }: TableColumn): string {
  if (typeof value === "string") return value;
  if (Number.isNaN(value)) return "";
  if (format?.unit === "date") return new Date(value * factor).toLocaleString();
  return formatValue(value * factor, (format ?? { unit: "decimal" }) as FormatOptions);
}

function Links({ column, row, shown }: { readonly column: TableColumn; readonly row: Row; readonly shown: string }) {
  const variables = useAllVariableValues();
  const shownTime = new URLSearchParams(useLocation().search);
  const time = ["start", "end"].flatMap((name) => {
    const value = shownTime.get(name);
    return value === null ? [] : [`${name}=${value}`];
  });
  return (column.look.links ?? []).map(({ title, url, blank }, index) => {
    const link = linkTo(replaceVariables(url, variables), { value: row[column.id], row, time: time.join("&") });
    const text = index === 0 ? shown : title;
    const more = { title, sx: { mr: 1 }, ...(blank && { target: "_blank", rel: "noopener" }) };
    return link.inside ? (
      <Link key={url} component={RouterLink} to={link.url} {...more}>
        {text}
      </Link>
    ) : (
      <Link key={url} href={link.url} {...more}>
        {text}
      </Link>
    );
  });
}

export const Table: PanelPlugin<TableSpec, TableProps> = {
  PanelComponent: orReason(TablePanel),
  supportedQueryTypes: ["TimeSeriesQuery"],
  queryOptions: { mode: "instant" },
  createInitialOptions: () => ({ values: [], merge: false, hidden: [], order: {}, names: {}, numbers: {}, looks: [] }),
};
