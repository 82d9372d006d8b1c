import {
  Box,
  Drawer,
  IconButton,
  Link,
  List,
  ListItemButton,
  ListItemText,
  ListSubheader,
  TextField,
  Typography,
} from "@mui/material";
import { useEffect, useState } from "react";
import { Link as RouterLink, useLocation } from "react-router-dom";
import { keptSettings } from "./kept-settings.ts";
import { type DashboardEntry, useSite } from "./site.tsx";

/** Navigation beside the page, or on small screens in a menu above it. */
export function Sidebar() {
  const { stack } = useSite();
  const { pathname } = useLocation();
  const [isOpen, setOpen] = useState(false);
  useEffect(() => {
    setOpen(false);
  }, [pathname]);
  return (
    <>
      <Box
        component="header"
        sx={{
          display: { xs: "flex", sm: "none" },
          alignItems: "center",
          gap: 1,
          px: 1,
          position: "sticky",
          top: 0,
          zIndex: "appBar",
          bgcolor: "background.default",
          borderBottom: 1,
          borderColor: "divider",
        }}
      >
        <IconButton
          aria-label="Menu"
          aria-expanded={isOpen}
          onClick={() => {
            setOpen(true);
          }}
          sx={{ width: 44, height: 44 }}
        >
          ☰
        </IconButton>
        <Typography noWrap>{`Stack ${stack.name}`}</Typography>
      </Box>
      <Drawer
        open={isOpen}
        onClose={() => {
          setOpen(false);
        }}
        sx={{ display: { sm: "none" } }}
        slotProps={{ paper: { sx: { width: 280 } } }}
      >
        <Navigation />
      </Drawer>
      <Box
        sx={{
          width: 210,
          flex: "none",
          borderRight: 1,
          borderColor: "divider",
          position: "sticky",
          top: 0,
          height: "100vh",
          overflow: "auto",
          display: { xs: "none", sm: "block" },
        }}
      >
        <Navigation />
      </Box>
    </>
  );
}

/** The dashboards by folder, and links to other tools. */
function Navigation() {
  const { dashboards, links } = useSite();
  const { pathname, search } = useLocation();
  const [filter, setFilter] = useState("");
  const words = filter.toLowerCase().split(/\s+/);
  const isWanted = ({ title, folder, description = "" }: DashboardEntry) => {
    const text = `${title} ${folder} ${description}`.toLowerCase();
    return words.every((word) => text.includes(word));
  };
  const folders = Object.entries(Object.groupBy(dashboards.filter(isWanted), ({ folder }) => folder));
  const settings = keptSettings(search);
  return (
    <Box component="nav">
      <TextField
        value={filter}
        onChange={({ target }) => {
          setFilter(target.value);
        }}
        placeholder="Find a dashboard"
        size="small"
        sx={{ m: 1.5, mb: 0.5, width: "auto" }}
        slotProps={{ htmlInput: { "aria-label": "Find a dashboard" } }}
      />
      <List dense disablePadding>
        <Entry to={`/${settings}`} selected={pathname === "/"} text="Overview" />
        <Entry to={`/ask${settings}`} selected={pathname === "/ask"} text="Ask Prometheus" />
        {folders.map(([folder, entries = []]) => (
          <li key={folder}>
            <ul style={{ padding: 0 }}>
              <ListSubheader sx={{ lineHeight: 2.4 }}>{folder}</ListSubheader>
              {entries.map(({ uid, title }) => (
                <Entry key={uid} to={`/d/${uid}${settings}`} selected={pathname === `/d/${uid}`} text={title} />
              ))}
            </ul>
          </li>
        ))}
      </List>
      <Box sx={{ px: 2, py: 1.5, display: "flex", flexDirection: "column", gap: 0.5 }}>
        {Object.entries(links).map(([name, url]) => (
          <Link key={name} href={url} target="_blank" rel="noopener">
            {`${name.charAt(0).toUpperCase()}${name.slice(1)}`}
          </Link>
        ))}
      </Box>
    </Box>
  );
}

function Entry({ to, selected, text }: { readonly to: string; readonly selected: boolean; readonly text: string }) {
  return (
    <ListItemButton component={RouterLink} to={to} selected={selected} sx={{ py: { xs: 0.75, sm: 0.1 } }}>
      <ListItemText primary={text} />
    </ListItemButton>
  );
}
