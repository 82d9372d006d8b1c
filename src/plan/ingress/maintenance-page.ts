/** Annotation of the IngressClass of a Traefik that accepts the snippet below. */
export const maintenanceAnnotation: string = "quorum.dev/maintenance-page";

export const snippetAnnotation: string = "nginx.ingress.kubernetes.io/configuration-snippet";

/** The header by which quorum recognizes the page, in lower case. */
export const maintenanceHeader: string = "x-quorum-maintenance";

const maxMessageLength = 500;

/** Only letters, digits and spaces stay, as Traefik expands `$`, and does not unescape quotes. */
const escaped = (text: string): string =>
  text.replace(/[^A-Za-z0-9 ]/gu, (character) => `&#${character.codePointAt(0) ?? 0};`);

/**
 * The directives of nginx with which Traefik answers each request of an Ingress itself.
 *
 * @throws if the message is empty or too long
 */
export function maintenanceSnippet(message: string = "Please try again in a few minutes."): string {
  if (message.trim() === "" || message.length > maxMessageLength)
    throw new Error(`--message has ${message.trim().length} characters, but it must have 1 to ${maxMessageLength}`);
  const page = [
    "<!doctype html><html lang=en><meta charset=utf-8><meta name=viewport content='width=device-width'>",
    "<meta name=color-scheme content='light dark'><title>Down for maintenance</title>",
    "<body style='font:1.1rem/1.5 system-ui,sans-serif;max-width:34rem;margin:20vh auto;padding:0 1rem'>",
    `<h1>Down for maintenance</h1><p>${escaped(message)}</p>`,
  ].join("");
  const headers = {
    "Content-Type": "text/html",
    "Cache-Control": "no-store",
    "Retry-After": "300",
    [maintenanceHeader]: "on",
  };
  const directives = Object.entries(headers).map(([name, value]) => `more_set_headers "${name}: ${value}";`);
  return [...directives, `return 503 "${page}";`].join("\n");
}
