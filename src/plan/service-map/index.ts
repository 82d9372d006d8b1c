export { planServiceMap, type ServiceMap } from "./service-map.ts";
