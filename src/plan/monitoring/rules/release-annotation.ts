const ofNamespace = 'query (printf "namespace:release:info{namespace=%q}" $labels.namespace)';
const age =
  '{{ with .Labels.released_at }}, {{ query (printf "60 * ceil(vector(time() - %s) / 60)" .) | first | value | humanizeDuration | reReplaceAll " 0s$" "" }} ago{{ end }}';
const template = `{{ with ${ofNamespace} }}{{ with first . }}{{ .Labels.release }}${age}{{ end }}{{ end }}`;

/** The files of data/rules whose alerts a release can cause. */
const ofApps = /^(services|workloads|jobs|ingress|site-checks|database-exporters)$/;

/** Adds the annotation `release` to these alerts, such as `release 7 (3f2a1c9), 12m ago`. It is empty if their namespace has none. */
export const withRelease = (name: string, text: string): string =>
  ofApps.test(name)
    ? text.replace(/^( +)runbook_url: .*$/gm, (line, indent: string) => `${line}\n${indent}release: '${template}'`)
    : text;
