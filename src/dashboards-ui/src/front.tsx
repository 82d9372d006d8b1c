import { Alert, Box, Card, CardActionArea, Chip, Link, Typography } from "@mui/material";
import { formatValue } from "@perses-dev/core";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useEffect } from "react";
import { Link as RouterLink } from "react-router-dom";
import { dashboardOf } from "./alert-links.ts";
import { aboutOf, alerts, type SeenAlert } from "./alerts.tsx";
import { DashboardList } from "./dashboard-list.tsx";
import { ServiceMap } from "./map/service-map.tsx";
import { Part } from "./part.tsx";
import { PodLinks } from "./pod-links.tsx";
import { type Check, missingMeasurements, type Service, services } from "./services.tsx";
import { useSite } from "./site.tsx";
import { addresses, keyOf, refetchInterval, type Workload, workloads } from "./stack.tsx";
import { highErrorRatio, verdictOf } from "./verdict.ts";

/** Those with a problem are first. */
const mostServices = 20;

/** The overview: the map, services with their release and requests, alerts, other workloads, addresses, dashboards, and skipped components. */
export function Front() {
  const { stack } = useSite();
  const runs = useQuery({ queryKey: ["workloads"], queryFn: workloads, refetchInterval });
  const told = useQuery({ queryKey: ["alerts"], queryFn: alerts, refetchInterval });
  const served = useQuery({ queryKey: ["services"], queryFn: services, refetchInterval });
  const opened = useQuery({ queryKey: ["addresses"], queryFn: addresses, refetchInterval });
  const missing = useQuery({ queryKey: ["missing"], queryFn: missingMeasurements, refetchInterval });
  useEffect(() => {
    document.title = `Stack ${stack.name}`;
  }, [stack]);
  const problem = runs.error ?? told.error ?? served.error ?? missing.error;
  const listed = (served.data ?? []).slice(0, mostServices);
  const isListed = new Set(listed.flatMap((service) => service.workloads.map(keyOf)));
  const firing = (told.data ?? []).filter(({ fires }) => fires);
  const resolved = (told.data ?? []).filter(({ fires }) => !fires);
  const verdict =
    problem === null &&
    runs.data &&
    told.data &&
    served.data &&
    missing.data &&
    verdictOf({
      workloads: runs.data,
      alerts: firing.filter(({ severity }) => severity !== "info").length,
      services: served.data,
      missing: missing.data,
    });
  const urls = Object.entries({ ...stack.urls, ...ofOthers(opened.data, stack.urls) });
  return (
    <Box sx={{ p: { xs: 2, sm: 3 }, maxWidth: 1150 }}>
      <Typography variant="h1" sx={{ mb: 1, display: { xs: "none", sm: "block" } }}>{`Stack ${stack.name}`}</Typography>
      {problem !== null && <Alert severity="error">{String((problem as Error).message)}</Alert>}
      {verdict && <Alert severity={verdict.severity}>{verdict.text}</Alert>}
      <ServiceMap
        workloads={runs.isError ? undefined : runs.data}
        services={served.isError ? undefined : served.data}
      />
      {listed.length > 0 && (
        <Part title="Services">
          {listed.map((service) => (
            <Served key={`${service.namespace}/${service.name}`} {...service} />
          ))}
          {(served.data ?? []).length > mostServices && (
            <Link component={RouterLink} to="/d/quorum-workloads" sx={{ display: "block", mt: 1 }}>
              {`${(served.data ?? []).length - mostServices} more`}
            </Link>
          )}
        </Part>
      )}
      <Part title="Alerts">
        {told.data !== undefined && firing.length === 0 && (
          <Typography color="text.secondary">None is firing.</Typography>
        )}
        {firing.map((alert) => (
          <Fired key={JSON.stringify(alert.labels)} {...alert} />
        ))}
        {resolved.length > 0 && (
          <Box component="details" sx={{ mt: 1 }}>
            <Typography component="summary" color="text.secondary" sx={{ cursor: "pointer" }}>
              {`${resolved.length} resolved in the last 24 hours`}
            </Typography>
            {resolved.map((alert) => (
              <Fired key={JSON.stringify(alert.labels)} {...alert} />
            ))}
          </Box>
        )}
      </Part>
      <Part title={listed.length > 0 ? "Other workloads" : "Workloads"}>
        {runs.data?.length === 0 && (
          <Typography color="text.secondary">
            Only kube-state-metrics tells, which this stack does not have; the dashboards show what else is measured.
          </Typography>
        )}
        {(runs.data ?? [])
          .filter((workload) => !isListed.has(keyOf(workload)))
          .map((workload) => (
            <Running key={keyOf(workload)} {...workload} />
          ))}
      </Part>
      {urls.length > 0 && (
        <Part title="Addresses">
          <Box sx={{ display: "grid", gridTemplateColumns: "repeat(auto-fill, minmax(170px, 1fr))", gap: 1.5 }}>
            {urls.map(([name, url]) => (
              <Card key={name} variant="outlined">
                <CardActionArea href={url} target="_blank" rel="noopener" sx={{ p: 1.5 }}>
                  <Typography variant="h3">{name}</Typography>
                  <Typography variant="body2" color="text.secondary" noWrap>
                    {url}
                  </Typography>
                </CardActionArea>
              </Card>
            ))}
          </Box>
        </Part>
      )}
      <Part title="Dashboards">
        <DashboardList />
      </Part>
      {stack.skipped.length > 0 && (
        <Part title="Skipped components">
          {stack.skipped.map(({ name, reason }) => (
            <Row key={name} name={name} more={reason} />
          ))}
        </Part>
      )}
    </Box>
  );
}

/** Addresses of other stacks in the cluster. */
function ofOthers(opened: Readonly<Record<string, string>> = {}, own: Readonly<Record<string, string>>) {
  const placeOf = (url: string) => new URL(url).host.replace(/^localhost(?=:|$)/, "127.0.0.1");
  const known = new Set(Object.values(own).map(placeOf));
  return Object.fromEntries(Object.entries(opened).filter(([, url]) => !known.has(placeOf(url))));
}

function Fired(alert: SeenAlert) {
  const { dashboards, hasRunbooks, links } = useSite();
  const { name, severity, fires, since, until, summary = "", runbook } = alert;
  const dashboard = dashboardOf(alert, new Set(dashboards.map(({ uid }) => uid)));
  const ended = since === undefined ? `until ${timeText(until)}` : `${timeText(since)} to ${timeText(until)}`;
  const time = fires ? `since ${timeText(since ?? until)}` : ended;
  return (
    <Row
      state={<Chip size="small" label={fires ? severity : "resolved"} color={fires ? colorOf(severity) : "default"} />}
      name={name}
      more={[summary, aboutOf(alert), time].filter((text) => text !== "").join(" · ")}
    >
      {dashboard !== undefined && (
        <Link component={RouterLink} to={dashboard}>
          Dashboard
        </Link>
      )}
      {runbook !== undefined && /^https?:/.test(runbook) && (
        <Link href={runbook} target="_blank" rel="noopener">
          Runbook
        </Link>
      )}
      {hasRunbooks && runbook?.startsWith("docs/runbooks/") && (
        <Link component={RouterLink} to={`/runbooks/${runbook.slice("docs/runbooks/".length)}`}>
          Runbook
        </Link>
      )}
      {fires && links.alerts !== undefined && (
        <Link href={silenceUrl(links.alerts, alert)} target="_blank" rel="noopener">
          Silence
        </Link>
      )}
    </Row>
  );
}

/** Alertmanager's form for a new silence of an alert. */
function silenceUrl(alertmanager: string, { labels }: SeenAlert): string {
  const own = Object.entries(labels).filter(([label]) => !["__name__", "alertstate"].includes(label));
  const filter = `{${own.map(([label, value]) => `${label}=${JSON.stringify(value)}`).join(",")}}`;
  return `${alertmanager.replace(/\/$/, "")}/#/silences/new?${new URLSearchParams({ filter }).toString().replaceAll("+", "%20")}`;
}

/** The time, with the day if it is not today. */
function timeText(milliseconds: number): string {
  const time = new Date(milliseconds);
  const isToday = time.toDateString() === new Date().toDateString();
  return time.toLocaleString(undefined, { hour: "2-digit", minute: "2-digit", ...(!isToday && { weekday: "short" }) });
}

function Served({ namespace, name, workloads: own, release, requests, checks }: Service) {
  const { errors = 0, perSecond, seconds } = requests ?? {};
  const [ready, wanted] = (["ready", "wanted"] as const).map((field) => own.reduce((sum, one) => sum + one[field], 0));
  const traffic = perSecond !== undefined && [
    `${formatValue(perSecond, { unit: "decimal", decimalPlaces: perSecond < 10 ? 1 : 0 })} requests per second`,
    `${formatValue(errors, { unit: "percent-decimal", decimalPlaces: 1 })} errors`,
    ...(seconds === undefined ? [] : [`95 % within ${formatValue(seconds, { unit: "seconds" })}`]),
  ];
  return (
    <Row
      state={own.length === 0 ? <span /> : <Readiness ready={ready ?? 0} wanted={wanted ?? 0} />}
      name={`${namespace}/${name}`}
      more={
        <>
          {release !== undefined && <div>{release}</div>}
          {traffic && <Box sx={{ color: colorOfErrors(errors) }}>{traffic.join(" · ")}</Box>}
          {checks.length > 0 && (
            <Box sx={{ color: checks.every(({ isUp }) => isUp) ? "inherit" : "error.main" }}>
              {[...checks.map(checkText), ...(traffic ? [] : ["requests are not counted"])].join(" · ")}
            </Box>
          )}
        </>
      }
    >
      {traffic && (
        <Link
          component={RouterLink}
          to={`/d/quorum-workloads?${new URLSearchParams({ "var-namespace": namespace, "var-service": name })}`}
        >
          Requests
        </Link>
      )}
      <PodLinks workloads={own} />
    </Row>
  );
}

function checkText({ isPublic, status }: Check): string {
  return `${isPublic ? "the public URL" : "the Service"} ${status === 0 ? "does not respond" : `answers ${status}`}`;
}

function colorOfErrors(ratio: number): string {
  if (ratio >= highErrorRatio) return "error.main";
  return ratio >= 0.01 ? "warning.main" : "inherit";
}

function Running(workload: Workload) {
  const { namespace, kind, name } = workload;
  return (
    <Row state={<Readiness {...workload} />} name={`${namespace}/${name}`} more={kind}>
      <PodLinks workloads={[workload]} />
    </Row>
  );
}

function Readiness({ ready, wanted }: Pick<Workload, "ready" | "wanted">) {
  const color = wanted === 0 ? "default" : ready >= wanted ? "success" : "error";
  return (
    <Chip size="small" label={wanted === 0 ? "paused" : `${ready} of ${wanted}`} color={color} variant="outlined" />
  );
}

interface RowProps {
  readonly state?: ReactNode;
  readonly name: string;
  readonly more: ReactNode;
  /** Links. */
  readonly children?: ReactNode;
}

/** One object with its state and links. On small screens the details are below the name. */
function Row({ state, name, more, children }: RowProps) {
  return (
    <Box sx={{ display: "flex", gap: 1.5, py: 0.75, borderBottom: 1, borderColor: "divider", alignItems: "center" }}>
      {state !== undefined && <Box sx={{ width: 92, flex: "none" }}>{state}</Box>}
      <Box sx={{ flex: 1, minWidth: 0, display: { sm: "flex" }, gap: 2, alignItems: "baseline" }}>
        <Typography variant="body2" sx={{ flex: "0 1 320px", overflowWrap: "anywhere" }}>
          {name}
        </Typography>
        <Typography component="div" variant="body2" color="text.secondary" sx={{ flex: 1, overflowWrap: "anywhere" }}>
          {more}
        </Typography>
      </Box>
      <Box
        sx={{
          typography: "body2",
          display: "flex",
          flexDirection: { xs: "column", sm: "row" },
          gap: { xs: 0.75, sm: 2 },
          textAlign: "right",
        }}
      >
        {children}
      </Box>
    </Box>
  );
}

function colorOf(severity: string): "error" | "warning" | "info" {
  if (severity === "critical") return "error";
  return severity === "warning" ? "warning" : "info";
}
