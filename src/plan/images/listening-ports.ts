/** `-p 5433`, `-c port=5433`, `--port=3307`, and the line `port = 5433` of a file. */
const portSetting = /(?:\s-[pP]\s*|(?:\s--|\s-c\s*["']?|^[ \t]*)port[\s=]+)(\d{1,5})\b/m;

/**
 * The ports in the value of an image's variable for its port: `5433`, `:8066`, or Kafka's listeners without that of its controller.
 *
 * @param settings the container's arguments as one string, and its files: a port there takes precedence in the server
 */
export function listeningPorts(value: string, settings: readonly string[]): number[] {
  const ports = value.split(",").flatMap((address) => /^(?!CONTROLLER:)(?:.*:)?(\d+)$/.exec(address.trim())?.[1] ?? []);
  const [override] = settings.flatMap((text) => portSetting.exec(` ${text}`)?.[1] ?? []);
  return (override === undefined ? ports : [override]).map(Number).filter((port) => port >= 1 && port <= 65_535);
}
