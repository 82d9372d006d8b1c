export { planExporters } from "./exporters.ts";
